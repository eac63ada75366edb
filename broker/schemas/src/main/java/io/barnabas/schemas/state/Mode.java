package io.barnabas.schemas.state;

import java.util.Optional;
import java.util.stream.Stream;

/** The modes of a subject or a context. */
public enum Mode {
  READWRITE,
  READONLY,
  /** Applies even to the subjects and contexts that have a mode of their own. */
  READONLY_OVERRIDE,
  IMPORT;

  /** Empty for a mode that only another registry has. */
  public static Optional<Mode> named(String name) {
    return Stream.of(values()).filter(each -> each.name().equalsIgnoreCase(name)).findFirst();
  }
}
