package io.barnabas.replica;

import java.util.Collection;

/**
 * Makes a node with a hung disk refuse the clients of all partitions that another in-sync replica
 * could lead. The controller elects other leaders for those partitions. If the metadata log is on
 * the hung disk too, this node does not learn of the elections, and without the refusals its
 * clients would keep waiting here. Thread-safe.
 */
public final class HungDiskGuard {
  private final Collection<Replica> replicas;
  private volatile boolean diskHung;

  /**
   * Creates a guard that refuses no clients yet.
   *
   * @param replicas a live view of the node's open replicas
   */
  public HungDiskGuard(Collection<Replica> replicas) {
    this.replicas = replicas;
  }

  /**
   * Whether the node's disk is hung, so that its leaders must refuse clients where another replica
   * could lead.
   */
  boolean isDiskHung() {
    return diskHung;
  }

  public boolean isRefusingClients() {
    return diskHung
        && replicas.stream().anyMatch(each -> each.replication().refusesClientsForHungDisk());
  }

  /**
   * Begins or ends refusing clients. When it begins, requests that are already waiting are refused
   * immediately. A replica whose lock is held is skipped until the next call, because the holder
   * may be waiting for the disk.
   */
  public void setDiskHung(boolean isHung) {
    diskHung = isHung;
    if (isHung) {
      replicas.forEach(each -> each.replication().failWaitersIfDiskHung());
    }
  }
}
