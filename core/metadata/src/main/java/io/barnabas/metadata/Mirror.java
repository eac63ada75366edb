package io.barnabas.metadata;

/**
 * A mirror as an operator has defined it.
 *
 * @param topics a regular expression in RE2's syntax, which must match a whole name
 * @param bytesPerSecond the rate limit of each node; 0 for none
 * @param copiesAccess whether ACLs and quotas follow the source's
 */
public record Mirror(
    String name,
    MirrorSource source,
    String topics,
    long bytesPerSecond,
    boolean copiesAccess,
    boolean isPaused) {
  public static final String ALL_TOPICS = ".*";

  /** A running mirror without a rate limit, with ACLs and quotas. */
  public Mirror(String name, MirrorSource source, String topics) {
    this(name, source, topics, 0, true, false);
  }

  public Mirror paused(boolean pauses) {
    return new Mirror(name, source, topics, bytesPerSecond, copiesAccess, pauses);
  }
}
