package io.barnabas.reports.node;

import java.util.List;
import java.util.OptionalLong;

/**
 * The background tasks that have run on a node.
 *
 * @param keepsKafkaFiles whether an unfinished takeover keeps retention from freeing old space
 * @param dueCertificates empty from a node of an earlier release
 */
public record TasksReport(
    List<Task> tasks, boolean keepsKafkaFiles, List<DueCertificate> dueCertificates) {
  /**
   * A certificate that has expired or soon will, by the node's clock.
   *
   * @param subject empty if it has none
   */
  public record DueCertificate(
      String listener, String subject, long expiresMs, boolean isExpired) {}

  /**
   * One task. It brings its own sentences, so that commands of an earlier release can show it.
   *
   * @param name such as BACKUPS. Newer releases may add names
   * @param duty completes "The task"
   * @param consequence what holds while it fails
   * @param successAgeMs the time since its last success; empty if it has had none
   * @param failedAttempts since the node started
   * @param failures those that have lasted first
   */
  public record Task(
      String name,
      String duty,
      String consequence,
      String remedy,
      OptionalLong successAgeMs,
      long failedAttempts,
      List<Failure> failures) {
    public boolean isFailing() {
      return failures.stream().anyMatch(Failure::hasLasted);
    }
  }

  /**
   * Failures in a row.
   *
   * @param subject such as a data directory; may be empty
   * @param ageMs the time since the first
   * @param hasLasted false while the next attempt may well succeed, as during a failover
   */
  public record Failure(String subject, String reason, long ageMs, boolean hasLasted) {}
}
