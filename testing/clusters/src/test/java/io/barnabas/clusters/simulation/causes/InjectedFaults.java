package io.barnabas.clusters.simulation.causes;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/** What a run has done to each node so far, and what its operator has asked for. */
public final class InjectedFaults {
  /** In place of a node, for the operator's requests. */
  public static final int OPERATOR = -1;

  public enum Fault {
    CRASH,
    /** A crash that may leave torn writes. */
    POWER_LOSS,
    STOP,
    PAUSE,
    OVERLOAD,
    /** Of a link to another node. */
    NETWORK,
    /** The node does not hear of committed metadata. */
    LATE_METADATA,
    SLOW_DISK,
    /** The node's responses to its followers do not arrive. Comes with {@link #NETWORK}. */
    HELD_FETCHES,
    FULL_DISK,
    DISK_ERROR,
    /** To the files of a stopped node. */
    DAMAGE,
    /** A stopped node gets an empty disk. */
    NEW_DISK,
    DISK_MOVE,
    /** Of all disks, for the whole run. Nobody injects it: it is noted for the operator. */
    SLOW_FSYNCS,
    CLOCK_JUMP,
    REASSIGNMENT,
    CANCELLATION,
    PREFERRED_ELECTION,
    UNCLEAN_ELECTION,
    REMOVAL,
    VOTE_REMOVAL,
    /** It is switched on. */
    BALANCER,
    CONFIG_CHANGE
  }

  private final Map<Integer, Set<Fault>> byNode = new TreeMap<>();
  private final Set<String> topicsWithUncleanElection = new HashSet<>();

  private boolean keepsBadDisksOnOneNode;
  private OptionalInt firstWithBadDisk = OptionalInt.empty();

  public void keepBadDisksOnOneNode() {
    keepsBadDisksOnOneNode = true;
  }

  /** The node whose disk is to fail next, which is the proposed one unless only one may. */
  public int withBadDisk(int proposed) {
    firstWithBadDisk = OptionalInt.of(firstWithBadDisk.orElse(proposed));
    return keepsBadDisksOnOneNode ? firstWithBadDisk.getAsInt() : proposed;
  }

  public void add(Fault fault, int... nodes) {
    for (int node : nodes) {
      byNode.computeIfAbsent(node, _ -> EnumSet.noneOf(Fault.class)).add(fault);
    }
  }

  /** Notes that the operator has asked for an unclean election of a topic's partitions. */
  public void addUncleanElection(String topic) {
    add(Fault.UNCLEAN_ELECTION, OPERATOR);
    topicsWithUncleanElection.add(topic);
  }

  boolean hadUncleanElection(String topic) {
    return topicsWithUncleanElection.contains(topic);
  }

  public boolean hit(int node, Fault... anyOf) {
    return Arrays.stream(anyOf).anyMatch(byNode.getOrDefault(node, Set.of())::contains);
  }

  /** Whether a fault may have kept a node from responding in time. */
  public boolean isDisturbed(int node) {
    return !Collections.disjoint(
        byNode.getOrDefault(node, Set.of()), EnumSet.range(Fault.CRASH, Fault.DISK_ERROR));
  }

  public boolean hitAny(Fault... anyOf) {
    return byNode.keySet().stream().anyMatch(node -> hit(node, anyOf));
  }

  @Override
  public String toString() {
    return byNode.toString();
  }
}
