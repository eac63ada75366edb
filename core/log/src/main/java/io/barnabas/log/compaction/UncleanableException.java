package io.barnabas.log.compaction;

import org.jspecify.annotations.Nullable;

/** Thrown when a log cannot be compacted, and a retry with the same options would fail too. */
public final class UncleanableException extends Exception {
  UncleanableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
