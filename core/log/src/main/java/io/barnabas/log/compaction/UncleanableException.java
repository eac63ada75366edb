package io.barnabas.log.compaction;

import org.jspecify.annotations.Nullable;

/** A log that cannot be compacted, now or later. */
public final class UncleanableException extends Exception {
  private static final long serialVersionUID = 1;

  UncleanableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
