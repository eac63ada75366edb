package io.barnabas.reports.node;

import java.util.List;
import java.util.OptionalLong;

/**
 * The outcomes of the background tasks that have run on a node.
 *
 * @param keepsKafkaFiles whether an unfinished takeover keeps retention from freeing the space of
 *     Kafka's old files
 * @param dueCertificates the certificates that have expired or soon will; empty from a node of an
 *     earlier release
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
   * The status of one background task. It includes its own descriptive text, so that the command
   * line of an earlier release can show a task that it does not know.
   *
   * @param name such as BACKUPS. Newer releases may add names
   * @param duty what it does, as a phrase that completes "The task"
   * @param consequence what happens while it fails
   * @param successAgeMs the time since its last success; empty if it has had none
   * @param failedAttempts the number of failed attempts since the node started
   * @param failures its current failures, the persistent ones first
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
   * A series of consecutive failures of a background task.
   *
   * @param subject what the task fails on, such as a data directory; may be empty
   * @param ageMs the time since the first failure
   * @param hasLasted whether the failure is persistent; false while the next attempt may well
   *     succeed, as during a failover
   */
  public record Failure(String subject, String reason, long ageMs, boolean hasLasted) {}
}
