package io.barnabas.reports.mirror;

import java.util.List;
import java.util.Optional;

/**
 * The mirrors and their topics, as one node knows them. Everything except {@link Led} comes from
 * the metadata, so any node can report it.
 *
 * @param hasMore whether there is another page of topics
 */
public record MirrorsReport(
    long metadataVersion, List<MirrorState> mirrors, List<TopicState> topics, boolean hasMore) {
  public MirrorsReport {
    mirrors = List.copyOf(mirrors);
    topics = List.copyOf(topics);
  }

  /**
   * The definition and status of a mirror, without its client settings, which may contain
   * credentials.
   *
   * @param sourceClusterId empty until the source was first reached
   * @param bytesPerSecond the rate limit of each node; 0 for none
   */
  public record MirrorState(
      String name,
      String source,
      Optional<String> sourceClusterId,
      String topics,
      long bytesPerSecond,
      boolean copiesAccess,
      boolean isPaused,
      List<Note> notes) {
    public MirrorState {
      notes = List.copyOf(notes);
    }
  }

  /**
   * A message for the operator about something that the mirror does not keep in sync with the
   * source.
   *
   * @param subject the name of the topic, group or other item; empty if the note is about all items
   *     of its kind
   */
  public record Note(Kind kind, String subject, String sentence) {}

  /**
   * The subject area of a mirror's note. TOPIC and the kinds after it name something that is not
   * copied.
   */
  public enum Kind {
    /** The note says why the source cluster cannot be used at all. */
    SOURCE,
    /** The note says what the promotion of a topic is waiting for. */
    PROMOTION,
    /** The source has records that were written after a topic's promotion. */
    LATE_WRITE,
    TOPIC,
    SETTING,
    GROUP,
    ACL,
    QUOTA,
    USER,
    UNKNOWN
  }

  /**
   * The stage of a mirrored topic between copying and promotion. Only a promoted topic is writable.
   */
  public enum Phase {
    COPYING,
    SEALED,
    PROMOTED,
    UNKNOWN
  }

  public enum Promotion {
    NONE,
    PLANNED,
    FORCED,
    UNKNOWN
  }

  /**
   * The state of a topic that a mirror has created.
   *
   * @param stopped the first {@link #MAX_STOPPED} of the partitions that are no longer copied
   * @param endOffsets the end offset of each partition when the topic became writable; empty until
   *     then
   */
  public record TopicState(
      String mirror,
      String name,
      int partitions,
      Phase phase,
      Promotion promotion,
      int stoppedPartitions,
      List<Stopped> stopped,
      List<Long> endOffsets,
      Led led) {
    public static final int MAX_STOPPED = 100;

    public TopicState {
      stopped = List.copyOf(stopped);
      endOffsets = List.copyOf(endOffsets);
    }
  }

  /**
   * A partition that the mirror no longer copies.
   *
   * @param sentence says why, and what the operator can do
   */
  public record Stopped(int partition, String reason, String sentence) {}

  /**
   * Totals over those partitions of a mirrored topic that the reporting node leads.
   *
   * @param measured the number of partitions whose end offset at the source is known
   * @param failing the number of partitions whose last fetch failed
   * @param lagMs the greatest lag of any of the partitions
   */
  public record Led(
      int measured,
      int failing,
      int openTransactions,
      long lagRecords,
      long lagMs,
      long copiedBytes) {}
}
