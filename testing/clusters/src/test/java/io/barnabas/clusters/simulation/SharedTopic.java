package io.barnabas.clusters.simulation;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** A topic that all workloads and features use. Features set it up in their constructors. */
public final class SharedTopic {
  /** Has several partitions, of which two replicas must be in sync. */
  public static final String MAIN = "a";

  /** Needs one replica in the ISR. */
  public static final String SPARSE = "b";

  /** The operator deletes it, and creates it again. */
  public static final String RECREATED = "c";

  private final String name;
  private final int partitions;
  private final Map<String, String> settings = new TreeMap<>();
  private int replicas = 3;
  private boolean isLossy;

  SharedTopic(String name, int partitions, int minInSync) {
    this.name = name;
    this.partitions = partitions;
    settings.put("min.insync.replicas", Integer.toString(minInSync));
  }

  public String name() {
    return name;
  }

  /** As it is created. The operator may add partitions. */
  public int partitions() {
    return partitions;
  }

  /** As it is created. */
  public int replicas() {
    return replicas;
  }

  public void setReplicas(int count) {
    replicas = count;
  }

  /** As it is created. */
  public Map<String, String> settings() {
    return Collections.unmodifiableMap(settings);
  }

  public void set(String setting, String value) {
    settings.put(setting, value);
  }

  public boolean isCompacted() {
    return "compact".equals(settings.get("cleanup.policy"));
  }

  public boolean hasRetention() {
    return settings.containsKey("retention.ms") || settings.containsKey("retention.bytes");
  }

  /** Whether its user has accepted that it may lose acknowledged records. */
  public boolean isLossy() {
    return isLossy;
  }

  public void acceptLosses() {
    isLossy = true;
  }
}
