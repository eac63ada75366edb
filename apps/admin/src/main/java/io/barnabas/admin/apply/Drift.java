package io.barnabas.admin.apply;

/**
 * Something that the cluster has and the files lack, and that only pruning removes.
 *
 * @param name of the topic, user, quota entity or subject
 */
public record Drift(Kind kind, String name, String sentence) {
  public enum Kind {
    TOPIC,
    USER,
    PASSWORD,
    ACL,
    QUOTA,
    SUBJECT,
    SCHEMA
  }

  public String line() {
    return "Drift: " + sentence;
  }
}
