package io.barnabas.reports.tiering;

import java.util.List;
import java.util.Optional;

/**
 * The other clusters whose backups are in the bucket, and the state of this cluster's restore from
 * one of them.
 *
 * @param outcome the result of this cluster's last finished restore
 * @param origin present if this cluster has been restored
 */
public record RestoreReport(
    List<Source> sources, Optional<Outcome> outcome, Optional<Origin> origin) {
  /**
   * The cluster from which this one was restored.
   *
   * @param missing sentences on what the restore has left out, as many as fit
   */
  public record Origin(String source, Adoption adoption, List<String> missing) {}

  /**
   * Whether a restored cluster has adopted its source's objects in the bucket, and so deletes them
   * as they expire.
   */
  public enum Adoption {
    NONE,
    VALID,
    /** The adoption is void, because the source has written a backup since it was adopted. */
    VOID,
    UNKNOWN
  }

  /**
   * A cluster that can be restored from the bucket.
   *
   * @param name its cluster ID, a dot, and an ID that distinguishes clusters with the same cluster
   *     ID
   * @param copiedMs when it last copied its metadata to the bucket
   * @param topics its first topics by name, as many as fit
   * @param note why topics are not listed
   * @param hasSchemas whether it has backed up the schema registry's topic
   */
  public record Source(
      String name, long copiedMs, List<Topic> topics, Optional<String> note, boolean hasSchemas) {}

  /** A topic of a cluster that can be restored. Only a tiered topic has records in the bucket. */
  public record Topic(String name, int partitions, boolean isTiered) {}

  /**
   * The result of a finished restore from the bucket.
   *
   * @param id differs for each attempt
   * @param refusal why nothing was restored
   * @param partitions the restored tiered partitions
   * @param emptyTopics the topics that were restored without records because they were not tiered,
   *     as many as fit
   * @param notes what was changed or left out
   * @param isIncomplete whether records, topics, schemas or offsets were left out. The first notes
   *     name them
   * @param isLateAdoption whether only an earlier restore's source was adopted, and nothing was
   *     restored
   * @param hasSchemas whether the schema registry's topic was restored
   */
  public record Outcome(
      long id,
      String source,
      Optional<String> refusal,
      int topics,
      int acls,
      int groups,
      List<Partition> partitions,
      List<String> emptyTopics,
      List<String> notes,
      boolean isIncomplete,
      boolean isLateAdoption,
      boolean hasSchemas) {
    public static Outcome refused(long id, String source, String reason) {
      return new Outcome(
          id,
          source,
          Optional.of(reason),
          0,
          0,
          0,
          List.of(),
          List.of(),
          List.of(),
          false,
          false,
          false);
    }

    public Outcome withId(long other) {
      return new Outcome(
          other,
          source,
          refusal,
          topics,
          acls,
          groups,
          partitions,
          emptyTopics,
          notes,
          isIncomplete,
          isLateAdoption,
          hasSchemas);
    }

    public static Outcome adoptedLater(long id, String source) {
      return new Outcome(
          id,
          source,
          Optional.empty(),
          0,
          0,
          0,
          List.of(),
          List.of(),
          List.of(),
          false,
          true,
          false);
    }
  }

  /**
   * A partition that was restored from the bucket.
   *
   * @param endOffset the offset after its last record
   * @param maxTimestampMs the highest timestamp of its last segment; -1 if it has none
   */
  public record Partition(
      String topic, int partition, long startOffset, long endOffset, long maxTimestampMs) {}
}
