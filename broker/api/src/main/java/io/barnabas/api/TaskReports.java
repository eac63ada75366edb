package io.barnabas.api;

import io.barnabas.net.Access;
import io.barnabas.reports.node.TasksReport;
import io.barnabas.world.Printable;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.CertificateExpiry;
import io.barnabas.world.tasks.TaskBoard;
import io.barnabas.world.tasks.TaskStatus;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Turns the outcomes of a node's background tasks into their report. Names of groups and partitions
 * that the client may not describe are hidden.
 */
public final class TaskReports {
  private static final String HIDDEN = "(hidden)";

  /** Matches a partition name such as orders-0, also inside a file path in a failure's text. */
  private static final Pattern PARTITION = Pattern.compile("(?<![\\w.-])([\\w.-]+)(-\\d+)\\b");

  private TaskReports() {}

  public static TasksReport of(TaskBoard board, boolean keepsKafkaFiles, Access access) {
    return new TasksReport(
        board.outcomes().stream().map(each -> of(each, access)).toList(),
        keepsKafkaFiles,
        board.certificates().stream()
            .filter(it -> it.state() != CertificateExpiry.State.VALID)
            .map(TaskReports::of)
            .toList());
  }

  private static TasksReport.DueCertificate of(CertificateExpiry expiry) {
    return new TasksReport.DueCertificate(
        expiry.listener(),
        Printable.line(expiry.subject()),
        expiry.expiresMs(),
        expiry.state() == CertificateExpiry.State.EXPIRED);
  }

  private static TasksReport.Task of(TaskStatus.Outcomes outcomes, Access access) {
    BackgroundTask task = outcomes.task();
    return new TasksReport.Task(
        task.name(),
        task.duty(),
        task.consequence(),
        task.remedy(),
        outcomes.successAgeMs(),
        outcomes.failedAttempts(),
        outcomes.failures().stream().map(each -> of(task, each, access)).toList());
  }

  private static TasksReport.Failure of(
      BackgroundTask task, TaskStatus.Failure failure, Access access) {
    boolean isOfHiddenGroup =
        task.subjectsAreGroups()
            && !access.allowsInListing(
                AclOperation.DESCRIBE, ResourceType.GROUP, failure.subject());
    return new TasksReport.Failure(
        isOfHiddenGroup ? HIDDEN : hideForbiddenTopics(failure.subject(), access),
        isOfHiddenGroup
            ? "The reason needs DESCRIBE on the group."
            : hideForbiddenTopics(failure.reason(), access),
        failure.ageMs(),
        failure.hasLasted());
  }

  private static String hideForbiddenTopics(String text, Access access) {
    return Printable.line(
        PARTITION
            .matcher(text)
            .replaceAll(
                found -> AccessChecks.showsTopic(access, found.group(1)) ? "$0" : HIDDEN + "$2"));
  }
}
