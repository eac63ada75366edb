package io.barnabas.reports.mirror;

import java.util.List;
import java.util.Optional;

/**
 * Mirrors as a node knows them. All but {@link Led} comes from the metadata, so every node has it.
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
   * A mirror without its client settings.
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
   * Something that does not follow the source.
   *
   * @param subject the name of the topic, group or the like; empty if it is about all of them
   */
  public record Note(Kind kind, String subject, String sentence) {}

  /** What a note is about. From TOPIC on, it names something that is left out. */
  public enum Kind {
    /** The source cannot be used at all. */
    SOURCE,
    /** What the promotion of a topic waits for. */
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

  /** Only a promoted topic is writable. */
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
   * A topic that a mirror has created.
   *
   * @param stopped the first {@link #MAX_STOPPED} of the stopped partitions
   * @param endOffsets of each partition when the topic became writable; none before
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
   * A partition that is no longer copied.
   *
   * @param sentence the cause and the way out
   */
  public record Stopped(int partition, String reason, String sentence) {}

  /**
   * Sums over the partitions of a topic that the reporting node leads.
   *
   * @param measured those whose end at the source it knows
   * @param failing those whose last fetch failed
   * @param lagMs the greatest
   */
  public record Led(
      int measured,
      int failing,
      int openTransactions,
      long lagRecords,
      long lagMs,
      long copiedBytes) {}
}
