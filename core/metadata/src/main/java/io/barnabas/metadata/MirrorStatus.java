package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;

/**
 * What the active controller has found out about a mirror's source.
 *
 * @param sourceClusterId from the first contact. Nothing is copied from a cluster with another id
 * @param copiedQuotas hashes of the quotas that the mirror has set, and so may change or delete
 */
public record MirrorStatus(
    Optional<String> sourceClusterId, List<Note> notes, List<Long> copiedQuotas) {
  public static final MirrorStatus NEW = new MirrorStatus(Optional.empty(), List.of(), List.of());

  /**
   * Something that does not follow the source.
   *
   * @param subject the name of the topic, group or the like; empty if it is about all of them
   */
  public record Note(Kind kind, String subject, String sentence) {}

  /** Begins the note on a topic that would keep other records than the source's. */
  public static final String KEEPS_OTHER_RECORDS = "It does not keep what the source keeps";

  /** Begins the note on a topic that may have missed tombstones. */
  public static final String MAY_KEEP_DELETED_KEYS = "It may keep keys that the source has deleted";

  /** Begins the note on a selected topic of which there is no copy. */
  public static final String NOT_COPIED = "It is not copied";

  /** Begins the note on a topic whose copy has skipped records that the source had deleted. */
  public static final String HAS_GAPS = "Its copy has skipped deleted records";

  /** Begins the note on a group whose offsets may not be the source's. */
  public static final String COMMITTED_HERE = "It may have committed here";

  /** Begins the note on a step that has failed twice in a row. */
  public static final String STEP_FAILS = "Following the source keeps failing";

  /** What a note is about. The ordinals are stored, so new kinds go to the end. */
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
    USER
  }

  public MirrorStatus {
    notes = List.copyOf(notes);
    copiedQuotas = List.copyOf(copiedQuotas);
  }

  public MirrorStatus ofCluster(String id) {
    return new MirrorStatus(Optional.of(id), notes, copiedQuotas);
  }

  public MirrorStatus withNotes(List<Note> others) {
    return new MirrorStatus(sourceClusterId, others, copiedQuotas);
  }

  public MirrorStatus withCopiedQuotas(List<Long> others) {
    return new MirrorStatus(sourceClusterId, notes, others);
  }
}
