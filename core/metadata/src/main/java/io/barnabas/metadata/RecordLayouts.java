package io.barnabas.metadata;

import java.util.List;

/**
 * In which layouts records are written, by the level of {@code barnabas.version}: a node of an
 * older release must read all that is written until the cluster has left its level. All layouts up
 * to the newest one are read at any level.
 *
 * @param newer the layouts that came after the first release; a new kind of records has layout 0
 *     here
 */
record RecordLayouts(List<Since> newer) {
  /** Kinds from 1 to this one are of the first release. */
  private static final int LAST_FIRST_KIND = 19;

  /**
   * The layouts that this release writes. Add a row for each new kind and each new layout, with the
   * level from which on it is written. {@link RecordCodec} must leave the new fields out of older
   * layouts.
   */
  static final RecordLayouts ALL =
      new RecordLayouts(
          List.of(
              new Since(RecordCodec.DELEGATION_TOKEN_CHANGED, 0, ReleaseLevels.DELEGATION_TOKENS),
              new Since(RecordCodec.DELEGATION_TOKENS_USED, 0, ReleaseLevels.DELEGATION_TOKENS),
              new Since(RecordCodec.BALANCER_CHANGED, 0, ReleaseLevels.BALANCER),
              new Since(RecordCodec.MIRROR_CHANGED, 0, ReleaseLevels.MIRRORS),
              new Since(RecordCodec.MIRROR_REMEMBERED, 0, ReleaseLevels.MIRROR_MEMORY),
              new Since(RecordCodec.DELETED_TOPIC_REMEMBERED, 0, ReleaseLevels.DELETED_TOPICS),
              new Since(RecordCodec.BALANCER_REMEMBERED, 0, ReleaseLevels.BALANCER_MEMORY),
              // These layouts have the health of replicas and the trust in the ISR.
              new Since(RecordCodec.PARTITION_ADDED, 1, ReleaseLevels.REPLICA_HEALTH),
              new Since(RecordCodec.PARTITION_CHANGED, 2, ReleaseLevels.REPLICA_HEALTH),
              new Since(RecordCodec.LEADERS_CHANGED, 2, ReleaseLevels.REPLICA_HEALTH),
              // These layouts end with the causes of the change.
              new Since(RecordCodec.PARTITION_CHANGED, 1, ReleaseLevels.HISTORY),
              new Since(RecordCodec.LEADERS_CHANGED, 1, ReleaseLevels.HISTORY),
              new Since(RecordCodec.BROKER_REGISTERED, 4, ReleaseLevels.HISTORY),
              new Since(RecordCodec.BROKER_CHANGED, 2, ReleaseLevels.HISTORY)));

  /** A layout of a kind of records may be written from a level on. */
  record Since(int kind, int layout, short level) {}

  RecordLayouts {
    newer = List.copyOf(newer);
  }

  /**
   * The layout in which a record is written.
   *
   * @throws IllegalStateException if nodes of that level do not know the kind: a decision must not
   *     make such records
   */
  int at(short level, int kind) {
    int layout = newest(kind, level);
    if (layout < 0) {
      throw new IllegalStateException(
          "A metadata record of kind %s may not be written at level %s of %s"
              .formatted(kind, level, Features.RELEASE));
    }
    return layout;
  }

  /** The layout of a kind in the release that brought the kind. */
  static int first(int kind) {
    return Math.max(0, ofFirstRelease(kind));
  }

  boolean reads(int kind, int layout) {
    return layout <= newest(kind, Short.MAX_VALUE);
  }

  /**
   * Whether logs may have records that nodes of a level cannot read, when the cluster has reached
   * another level. The records of delegation tokens do not count, because the image says whether a
   * cluster had any.
   */
  boolean hasNewerThan(short level, short reached) {
    return newer.stream()
        .anyMatch(
            each -> each.level() > level && each.level() <= reached && !isOfTokens(each.kind()));
  }

  private static boolean isOfTokens(int kind) {
    return kind == RecordCodec.DELEGATION_TOKEN_CHANGED
        || kind == RecordCodec.DELEGATION_TOKENS_USED;
  }

  private int newest(int kind, short level) {
    return newer.stream()
        .filter(each -> each.kind() == kind && each.level() <= level)
        .mapToInt(Since::layout)
        .max()
        .orElseGet(() -> ofFirstRelease(kind));
  }

  private static int ofFirstRelease(int kind) {
    return switch (kind) {
      // Since layout 1 these records say whether a disk hangs, and name former directories. Since
      // layout 2 they name cordoned directories, and since layout 3 full directories.
      case RecordCodec.BROKER_REGISTERED -> 3;
      case RecordCodec.BROKER_CHANGED -> 1;
      default -> kind >= 1 && kind <= LAST_FIRST_KIND ? 0 : -1;
    };
  }
}
