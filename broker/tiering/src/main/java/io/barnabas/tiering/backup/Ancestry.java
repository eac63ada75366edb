package io.barnabas.tiering.backup;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.tiering.RestoreReport.Adoption;
import io.barnabas.reports.tiering.RestoreReport.Origin;
import io.barnabas.tiering.format.SegmentId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records from which namespace (another cluster's folder in the bucket) a cluster was restored. It
 * is stored in the bucket once all segments are committed.
 *
 * @param adopted the namespaces whose objects the cluster may delete, the source's first
 * @param adoptable present if the restore is known to have all records of the source's backup
 * @param missing sentences on what the restore has left out
 */
public record Ancestry(
    String source, List<Adopted> adopted, Optional<Adopted> adoptable, List<String> missing) {
  private static final Logger LOG = LoggerFactory.getLogger(Ancestry.class);
  private static final int MISSED_BACKUPS = 3;

  /**
   * The bucket folder of a cluster that an operator has declared dead, whose objects the restored
   * cluster may therefore delete.
   *
   * @param metadataKey the key of that cluster's last metadata backup. A newer one shows that it is
   *     still running
   * @param partitionCounts the restored tiered topics by ID. Other partitions' objects stay
   * @param endOffsets the end offsets of their restored partitions. Later segments stay. Earlier
   *     releases wrote none
   */
  public record Adopted(
      String namespace,
      String metadataKey,
      Map<String, Integer> partitionCounts,
      Map<String, List<Long>> endOffsets) {
    public boolean covers(SegmentId id) {
      String topic = id.topicId().toString();
      List<Long> ends = endOffsets.get(topic);
      return id.partition() < partitionCounts.getOrDefault(topic, 0)
          && (ends == null || id.baseOffset() < ends.get(id.partition()));
    }

    Adopted asOf(String key) {
      return new Adopted(namespace, key, partitionCounts, endOffsets);
    }

    boolean isVoid(Backups backups) throws IOException {
      return !backups.newestKey(namespace, Backups.METADATA).equals(Optional.of(metadataKey));
    }
  }

  static Optional<Ancestry> of(Backups backups, String namespace) throws IOException {
    Optional<Ancestry> late = backups.readJson(namespace, Backups.LATE_ANCESTRY, Ancestry.class);
    return late.isPresent() ? late : backups.readJson(namespace, Backups.ANCESTRY, Ancestry.class);
  }

  private static List<Adopted> adoptedBy(Backups backups, String namespace) throws IOException {
    return of(backups, namespace).map(Ancestry::adopted).orElse(List.of());
  }

  /**
   * Writes this ancestry to the bucket at the end of a restore. If the source had adopted objects
   * after its own restore, the adoptions are stored under the name that earlier releases do not
   * read.
   */
  void store(Backups backups, String namespace) throws IOException {
    boolean isLate = backups.newestKey(source, Backups.LATE_ANCESTRY).isPresent();
    Ancestry forAll = isLate ? new Ancestry(source, List.of(), adoptable, missing) : this;
    backups.write(namespace, Backups.ANCESTRY, 0, Json.bytesOf(forAll));
    if (!equals(forAll)) {
      storeLate(backups, namespace);
    }
  }

  void storeLate(Backups backups, String namespace) throws IOException {
    backups.write(namespace, Backups.LATE_ANCESTRY, 0, Json.bytesOf(this));
  }

  /**
   * Returns whether the restore has all of the source's records but has not adopted the source's
   * objects, which would allow deleting them.
   */
  boolean awaitsAdoption() {
    return adopted.isEmpty() && adoptable.isPresent() && missing.isEmpty();
  }

  /**
   * Returns an ancestry that may delete the source's objects as of one of its backups, and those of
   * all namespaces that the source had adopted.
   */
  Ancestry withSourceAdopted(Backups backups, String metadataKey) throws IOException {
    List<Adopted> all = new ArrayList<>(List.of(adoptable.orElseThrow().asOf(metadataKey)));
    all.addAll(adoptedBy(backups, source));
    return new Ancestry(source, all, adoptable, missing);
  }

  /**
   * Returns an ancestry that adopts the source's objects, for a request that comes after the
   * restore has ended.
   *
   * @throws InvalidRequestException with a sentence for the operator
   */
  Ancestry withSourceAdoptedLate(Backups backups) throws IOException {
    if (adoption(backups) == Adoption.VALID) {
      throw refusal("has adopted its source");
    }
    if (adoptable.isEmpty()) {
      throw refusal(
          ("cannot adopt its source, because records may be missing. Delete the folder %s by"
                  + " hand when all its records have expired")
              .formatted(source));
    }
    return withSourceAdopted(
        backups,
        backups
            .newestKey(source, Backups.METADATA)
            .orElseThrow(() -> refusal("cannot adopt its source, whose backups are gone")));
  }

  private static InvalidRequestException refusal(String more) {
    return new InvalidRequestException(
        "This cluster has already been restored, and %s.".formatted(more));
  }

  Origin origin(Backups backups) throws IOException {
    return new Origin(source, adoption(backups), missing);
  }

  private Adoption adoption(Backups backups) throws IOException {
    if (adopted.isEmpty()) {
      return Adoption.NONE;
    }
    return adopted.getFirst().isVoid(backups) ? Adoption.VOID : Adoption.VALID;
  }

  /**
   * Returns the adopted namespaces in which the sweep may delete objects: those whose clusters have
   * written no backup since the adoption, and none for several intervals.
   */
  public static List<Adopted> sweepableNamespaces(
      Backups backups, String namespace, long backupIntervalMs) throws IOException {
    List<Adopted> found = new ArrayList<>();
    for (Adopted each : adoptedBy(backups, namespace)) {
      long silentMs = backups.clock().wallTimeMillis() - Backups.timeMs(each.metadataKey());
      if (each.isVoid(backups)) {
        LOG.warn(
            "The adoption of {} is void, because its backups have changed since. Its objects are"
                + " not deleted. See restore --from-bucket",
            each.namespace());
      } else if (silentMs / MISSED_BACKUPS > backupIntervalMs) {
        found.add(each);
      }
    }
    return found;
  }
}
