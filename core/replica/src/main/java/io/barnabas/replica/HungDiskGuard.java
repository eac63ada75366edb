package io.barnabas.replica;

import java.util.Collection;

/**
 * Whether this node refuses clients of all partitions that other in-sync replicas can lead, because
 * its disk is hung. The cluster elects other leaders then. But if the cluster metadata is on the
 * hung disk, this node only learns that when the disk responds, and until then its clients would
 * wait. Thread-safe.
 */
public final class HungDiskGuard {
  private final Collection<Replica> replicas;
  private volatile boolean asked;

  /**
   * Refuses no clients at first.
   *
   * @param replicas a live view of the open replicas
   */
  public HungDiskGuard(Collection<Replica> replicas) {
    this.replicas = replicas;
  }

  /** Whether this node must refuse clients. */
  boolean isAsked() {
    return asked;
  }

  public boolean isSeen() {
    return asked && replicas.stream().anyMatch(each -> each.replication().standsAside());
  }

  /**
   * Begins or ends the refusals. Refuses waiting clients at once. A replica that itself waits for
   * the disk is skipped until the next call.
   */
  public void ask(boolean aside) {
    asked = aside;
    if (aside) {
      replicas.forEach(each -> each.replication().standAside());
    }
  }
}
