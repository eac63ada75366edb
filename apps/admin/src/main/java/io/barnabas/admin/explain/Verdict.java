package io.barnabas.admin.explain;

/** What an explanation concludes about its subject. */
public enum Verdict {
  /** No problem was found, and nothing that could hide one is unknown. */
  WELL,
  /** A finding is an error or a warning. */
  NOT_WELL,
  /** No problem was found, but information is missing that could show one. */
  CANNOT_TELL
}
