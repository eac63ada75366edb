package io.barnabas.admin.explain;

/** How bad a finding is, worst first. */
public enum Severity {
  /** Clients cannot write or read, or records are lost. */
  ERROR,
  /** Clients are served, but slowly or with less redundancy. */
  WARNING,
  /** Nothing is wrong now. The finding answers a question, such as why a leader changed. */
  NOTE
}
