package io.barnabas.log.compaction;

import org.jspecify.annotations.Nullable;

/** A log that cannot be compacted, now or later. */
public final class UncleanableException extends Exception {
  UncleanableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
