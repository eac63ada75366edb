package io.barnabas.formats.schema;

/** Which of two versions reads the other's records. */
public enum Direction {
  /** The new version reads the earlier one's records. */
  BACKWARD,
  /** The earlier version reads the new one's records. */
  FORWARD;

  public String reader() {
    return choose("the new version", "the earlier version");
  }

  public String writer() {
    return choose("the earlier version", "the new version");
  }

  public String choose(String ifBackward, String ifForward) {
    return this == BACKWARD ? ifBackward : ifForward;
  }
}
