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
 * Where a restored cluster comes from. It is stored when all segments are committed.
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
   * The namespace of a cluster that an operator has declared dead.
   *
   * @param metadataKey its last copy of the metadata. A newer one shows that it lives after all
   * @param partitionCounts the restored tiered topics by id. Other partitions' objects stay
   * @param endOffsets of their restored partitions. Later segments stay. Earlier releases wrote
   *     none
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
      return !backups.newest(namespace, Backups.METADATA).equals(Optional.of(metadataKey));
    }
  }

  static Optional<Ancestry> of(Backups backups, String namespace) throws IOException {
    Optional<Ancestry> late = backups.readJson(namespace, Backups.LATE_ANCESTRY, Ancestry.class);
    return late.isPresent() ? late : backups.readJson(namespace, Backups.ANCESTRY, Ancestry.class);
  }

  private static List<Adopted> adoptedBy(Backups backups, String namespace) throws IOException {
    return of(backups, namespace).map(Ancestry::adopted).orElse(List.of());
  }

  /** Stores it at the end of a restore. A late adoption that it inherits stays a late one. */
  void store(Backups backups, String namespace) throws IOException {
    boolean isLate = backups.newest(source, Backups.LATE_ANCESTRY).isPresent();
    Ancestry forAll = isLate ? new Ancestry(source, List.of(), adoptable, missing) : this;
    backups.write(namespace, Backups.ANCESTRY, 0, Json.bytesOf(forAll));
    if (!equals(forAll)) {
      storeLate(backups, namespace);
    }
  }

  void storeLate(Backups backups, String namespace) throws IOException {
    backups.write(namespace, Backups.LATE_ANCESTRY, 0, Json.bytesOf(this));
  }

  /** Whether the restore is complete, and has adopted nothing. */
  boolean awaitsAdoption() {
    return adopted.isEmpty() && adoptable.isPresent() && missing.isEmpty();
  }

  /** Adopts the source as of one of its backups, and all that the source had adopted. */
  Ancestry adopting(Backups backups, String metadataKey) throws IOException {
    List<Adopted> all = new ArrayList<>(List.of(adoptable.orElseThrow().asOf(metadataKey)));
    all.addAll(adoptedBy(backups, source));
    return new Ancestry(source, all, adoptable, missing);
  }

  /**
   * Adopts the source after the restore has ended.
   *
   * @throws InvalidRequestException with a sentence for the operator
   */
  Ancestry adoptingLater(Backups backups) throws IOException {
    if (adoption(backups) == Adoption.VALID) {
      throw refusal("has adopted its source");
    }
    if (adoptable.isEmpty()) {
      throw refusal(
          ("cannot adopt its source, because records may be missing. Delete the folder %s by"
                  + " hand when all its records have expired")
              .formatted(source));
    }
    return adopting(
        backups,
        backups
            .newest(source, Backups.METADATA)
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

  /** The adopted namespaces whose clusters have missed several backups, and shown no life since. */
  public static List<Adopted> sweepable(Backups backups, String namespace, long backupIntervalMs)
      throws IOException {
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
