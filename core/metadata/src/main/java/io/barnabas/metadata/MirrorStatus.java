package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;

/**
 * What the active controller has observed about a mirror's source.
 *
 * @param sourceClusterId the source's cluster ID at the first contact. Nothing is copied from a
 *     cluster with another ID
 * @param copiedQuotas hashes of the quotas that the mirror has set, and so may change or delete
 */
public record MirrorStatus(
    Optional<String> sourceClusterId, List<Note> notes, List<Long> copiedQuotas) {
  public static final MirrorStatus NEW = new MirrorStatus(Optional.empty(), List.of(), List.of());

  /**
   * A message for the operator about something that the mirror does not keep in sync with the
   * source.
   *
   * @param subject the name of the topic, group or other item; empty if the note is about all items
   *     of its kind
   */
  public record Note(Kind kind, String subject, String sentence) {}

  /**
   * The prefix of the note about a mirrored topic whose settings would make it keep different
   * records than the source.
   */
  public static final String KEEPS_OTHER_RECORDS = "It does not keep what the source keeps";

  /** The prefix of the note about a mirrored topic that may have missed tombstones. */
  public static final String MAY_KEEP_DELETED_KEYS = "It may keep keys that the source has deleted";

  /** The prefix of the note about a topic that the mirror selects but does not copy. */
  public static final String NOT_COPIED = "It is not copied";

  /**
   * The prefix of the note about a topic whose copy has skipped records that the source had already
   * deleted.
   */
  public static final String HAS_GAPS = "Its copy has skipped deleted records";

  /**
   * The prefix of the note about a group whose offsets may differ from the source's, because it may
   * have committed in this cluster.
   */
  public static final String COMMITTED_HERE = "It may have committed here";

  /** The prefix of the note about a step of the mirror that has failed twice in a row. */
  public static final String STEP_FAILS = "Following the source keeps failing";

  /**
   * The subject area of a mirror's note. The ordinals are stored, so new kinds must be added at the
   * end.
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
