package io.barnabas.admin.explain.mirror;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.Severity;

/** The causes of findings about mirrors. */
public enum MirrorCause implements Cause {
  MIRROR_STOPPED,
  MIRROR_LATE_WRITE,
  MIRROR_OTHER_RETENTION,
  MIRROR_MISSED_TOMBSTONES,
  MIRROR_TOPIC_NOT_COPIED,
  MIRROR_STEP_FAILS,
  MIRROR_SOURCE_FAILS,
  MIRROR_FETCH_FAILS,
  MIRROR_NEAR_RETENTION,
  MIRROR_SKIPPED_RECORDS,
  MIRROR_COPYING,
  MIRROR_PAUSED,
  MIRROR_PROMOTING;

  @Override
  public Severity severity() {
    return switch (this) {
      case MIRROR_STOPPED, MIRROR_LATE_WRITE, MIRROR_OTHER_RETENTION -> Severity.ERROR;
      case MIRROR_MISSED_TOMBSTONES,
          MIRROR_TOPIC_NOT_COPIED,
          MIRROR_STEP_FAILS,
          MIRROR_SOURCE_FAILS,
          MIRROR_FETCH_FAILS,
          MIRROR_NEAR_RETENTION ->
          Severity.WARNING;
      case MIRROR_SKIPPED_RECORDS, MIRROR_COPYING, MIRROR_PAUSED, MIRROR_PROMOTING -> Severity.NOTE;
    };
  }
}
