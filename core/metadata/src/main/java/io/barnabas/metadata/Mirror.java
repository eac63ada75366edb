package io.barnabas.metadata;

/**
 * A mirror as an operator has defined it: which topics of another cluster to copy, and how.
 *
 * @param topics a regular expression in RE2's syntax, which must match a topic's whole name
 * @param bytesPerSecond the rate limit of each node; 0 for none
 * @param copiesAccess whether the source's ACLs and quotas are copied too
 */
public record Mirror(
    String name,
    MirrorSource source,
    String topics,
    long bytesPerSecond,
    boolean copiesAccess,
    boolean isPaused) {
  public static final String ALL_TOPICS = ".*";

  public Mirror paused(boolean pauses) {
    return new Mirror(name, source, topics, bytesPerSecond, copiesAccess, pauses);
  }
}
