package io.barnabas.metadata;

import java.util.List;

/**
 * The table of which layout of each metadata record is written at each level of {@code
 * barnabas.version}. Nodes of an older release must be able to read everything that is written
 * while the cluster is at their level. All known layouts are read at any level.
 *
 * @param newer the layouts that were added after the first release; a new kind of record is listed
 *     with layout 0
 */
record RecordLayouts(List<Since> newer) {
  /** The highest kind number that the first release knew. Its kinds are numbered from 1. */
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

  /** States that a layout of a record kind may be written from a feature level on. */
  record Since(int kind, int layout, short level) {}

  RecordLayouts {
    newer = List.copyOf(newer);
  }

  /**
   * Returns the layout in which records of a kind are written at a feature level.
   *
   * @throws IllegalStateException if nodes of that level do not know the kind; a command must not
   *     produce such records
   */
  int layoutAtLevel(short level, int kind) {
    int layout = newest(kind, level);
    if (layout < 0) {
      throw new IllegalStateException(
          "A metadata record of kind %s may not be written at level %s of %s"
              .formatted(kind, level, Features.RELEASE));
    }
    return layout;
  }

  /** Returns the layout that a record kind had in the release that introduced the kind. */
  static int firstLayout(int kind) {
    return Math.max(0, ofFirstRelease(kind));
  }

  boolean canRead(int kind, int layout) {
    return layout <= newest(kind, Short.MAX_VALUE);
  }

  /**
   * Returns whether a cluster that has reached one feature level may have written records that
   * nodes of a lower level cannot read. Records of delegation tokens do not count, because the
   * image says whether the cluster has had any.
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
