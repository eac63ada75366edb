package io.barnabas.reports.tiering;

import java.util.List;
import java.util.Optional;

/**
 * The other clusters in a bucket.
 *
 * @param outcome of this cluster's last restore that has ended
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

  /** Whether a restored cluster deletes its source's objects as they expire. */
  public enum Adoption {
    NONE,
    VALID,
    /** The source has written a backup since it was adopted. */
    VOID,
    UNKNOWN
  }

  /**
   * A cluster that can be restored.
   *
   * @param name its cluster id, a dot, and an id that differs between clusters with that id
   * @param copiedMs when it last copied its metadata to the bucket
   * @param topics the first by name, as many as fit
   * @param note why topics are not listed
   * @param hasSchemas whether it has backed up the schema registry's topic
   */
  public record Source(
      String name, long copiedMs, List<Topic> topics, Optional<String> note, boolean hasSchemas) {}

  /** A topic of a source. Only a tiered one has records in the bucket. */
  public record Topic(String name, int partitions, boolean isTiered) {}

  /**
   * The end of a restore.
   *
   * @param id differs for each attempt
   * @param refusal why nothing was restored
   * @param partitions the tiered ones
   * @param emptyTopics those that were not tiered, as many as fit
   * @param notes what was changed or left out
   * @param isIncomplete whether records, topics, schemas or offsets are left out. The first notes
   *     name them
   * @param isLateAdoption whether an earlier restore's source was adopted, and nothing restored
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
   * A restored partition.
   *
   * @param endOffset the offset after its last record
   * @param maxTimestampMs of its last segment; -1 if it has none
   */
  public record Partition(
      String topic, int partition, long startOffset, long endOffset, long maxTimestampMs) {}
}
