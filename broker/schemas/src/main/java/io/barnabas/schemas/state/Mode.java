package io.barnabas.schemas.state;

import java.util.Optional;
import java.util.stream.Stream;

/** The modes of a subject or a context. */
public enum Mode {
  READWRITE,
  READONLY,
  /**
   * A read-only mode that also overrides the modes that subjects and contexts have of their own.
   */
  READONLY_OVERRIDE,
  IMPORT;

  /**
   * Returns the mode with this name, ignoring case, or empty if this registry does not support it.
   */
  public static Optional<Mode> named(String name) {
    return Stream.of(values()).filter(each -> each.name().equalsIgnoreCase(name)).findFirst();
  }
}
