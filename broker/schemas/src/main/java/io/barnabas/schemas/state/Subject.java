package io.barnabas.schemas.state;

/**
 * A subject and its context. Requests and records write {@code :.eu:orders-value} for the subject
 * {@code orders-value} of the context {@code .eu}, and only the name in the default context.
 *
 * @param context begins with a dot
 * @param name empty for the context as a whole, which can have a config and a mode
 */
public record Subject(String context, String name) {
  public static final String DEFAULT_CONTEXT = ".";

  /**
   * The name of the global context. It has no schemas; its config and mode apply to each context
   * that has none of its own.
   */
  public static final String GLOBAL_CONTEXT = ".__GLOBAL";

  /** The prefix of a subject name that includes its context. */
  public static final String QUALIFIER = ":.";

  /** Reads a subject that is in the default context unless it names another one. */
  public static Subject of(String text) {
    return in(DEFAULT_CONTEXT, text);
  }

  /** Reads a reference or an alias, which is in its owner's context unless it names another one. */
  public static Subject in(String context, String text) {
    if (!text.startsWith(QUALIFIER)) {
      return new Subject(context, text);
    }
    // The default context is written without a qualifier, so its names cannot begin with one.
    int start = 0;
    while (text.startsWith(":.:" + QUALIFIER, start)) {
      start += ":.:".length();
    }
    int end = text.indexOf(':', start + 1);
    return end < 0
        ? new Subject(text.substring(start + 1), "")
        : new Subject(text.substring(start + 1, end), text.substring(end + 1));
  }

  /** The text under which the registry stores and returns this subject. */
  public String qualified() {
    return isInDefaultContext() ? name : ":" + context + ":" + name;
  }

  public boolean isInDefaultContext() {
    return context.equals(DEFAULT_CONTEXT);
  }

  public boolean isWholeContext() {
    return name.isEmpty();
  }

  /**
   * Returns whether this scope includes the other subject: it is the same subject, its context, or
   * the global context.
   */
  public boolean covers(Subject other) {
    return isWholeContext()
        ? context.equals(other.context) || context.equals(GLOBAL_CONTEXT)
        : equals(other);
  }
}
