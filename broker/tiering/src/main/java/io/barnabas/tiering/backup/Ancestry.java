package io.barnabas.tiering.backup;

import io.barnabas.tiering.format.SegmentId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a restored cluster comes from. It is stored when all segments are committed.
 *
 * @param adopted the namespaces whose objects the cluster may delete
 */
public record Ancestry(String source, List<Adopted> adopted) {
  private static final int MISSED_BACKUPS = 3;

  /**
   * The namespace of a cluster that an operator has declared dead.
   *
   * @param metadataKey its last copy of the metadata. A newer one shows that it lives after all
   * @param partitionCounts the restored tiered topics by id. Other partitions' objects stay
   */
  public record Adopted(
      String namespace, String metadataKey, Map<String, Integer> partitionCounts) {
    public boolean covers(SegmentId id) {
      return id.partition() < partitionCounts.getOrDefault(id.topicId().toString(), 0);
    }
  }

  static Optional<Ancestry> of(Backups backups, String namespace) throws IOException {
    return backups.readJson(namespace, Backups.ANCESTRY, Ancestry.class);
  }

  static List<Adopted> adoptedBy(Backups backups, String namespace) throws IOException {
    return of(backups, namespace).map(Ancestry::adopted).orElse(List.of());
  }

  /** The adopted namespaces whose clusters have missed several backups, and shown no life since. */
  public static List<Adopted> sweepable(Backups backups, String namespace, long backupIntervalMs)
      throws IOException {
    List<Adopted> found = new ArrayList<>();
    for (Adopted each : adoptedBy(backups, namespace)) {
      long silentMs = backups.clock().wallTimeMillis() - Backups.timeMs(each.metadataKey());
      if (silentMs / MISSED_BACKUPS > backupIntervalMs
          && backups
              .newest(each.namespace(), Backups.METADATA)
              .equals(Optional.of(each.metadataKey()))) {
        found.add(each);
      }
    }
    return found;
  }
}
