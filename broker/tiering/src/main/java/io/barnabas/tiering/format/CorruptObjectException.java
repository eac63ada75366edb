package io.barnabas.tiering.format;

import java.io.IOException;

/** The store has returned other bytes than were written. */
public final class CorruptObjectException extends IOException {
  CorruptObjectException(String key) {
    super(key + " does not match its checksum");
  }
}
