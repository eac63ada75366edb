package io.barnabas.admin.cluster;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.TasksReport;
import io.barnabas.reports.node.TasksReport.Failure;
import io.barnabas.reports.node.TasksReport.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The background tasks of the nodes that report them.
 *
 * @param withKafkaFiles the brokers whose takeover from Kafka is not finished
 * @param certificates the findings about certificates that have expired or soon will
 */
public record ClusterTasks(
    List<OnNode> all, List<Integer> withKafkaFiles, List<Finding> certificates) {
  public static final ClusterTasks NONE = new ClusterTasks(List.of(), List.of(), List.of());

  /** One task of one node. */
  public record OnNode(int node, @Json.Inline Task task) {
    public String what() {
      return "On node %s, the task that %s %s."
          .formatted(node, task.duty(), task.isFailing() ? "fails" : "has failed, and is repeated");
    }

    /**
     * Returns a sentence with the subject and the reason of the task's worst failure, or empty if
     * it has none.
     */
    public Optional<String> why() {
      return task.failures().stream().findFirst().map(OnNode::line);
    }

    public static String line(Failure failure) {
      return failure.subject().isEmpty()
          ? ErrorMessages.sentence(failure.reason())
          : ErrorMessages.sentence(failure.subject() + ": " + failure.reason());
    }
  }

  public ClusterTasks {
    all = List.copyOf(all);
    withKafkaFiles = List.copyOf(withKafkaFiles);
    certificates = List.copyOf(certificates);
  }

  static ClusterTasks of(Map<Integer, TasksReport> ofBrokers, QuorumView quorum) {
    Map<Integer, TasksReport> byNode = new TreeMap<>(ofBrokers);
    quorum.leader().ifPresent(id -> quorum.tasks().ifPresent(it -> byNode.putIfAbsent(id, it)));
    return new ClusterTasks(
        byNode.entrySet().stream()
            .flatMap(
                node -> node.getValue().tasks().stream().map(it -> new OnNode(node.getKey(), it)))
            .toList(),
        byNode.entrySet().stream()
            .filter(node -> node.getValue().keepsKafkaFiles())
            .map(Map.Entry::getKey)
            .toList(),
        CertificateFindings.of(byNode));
  }

  boolean hasExpiredCertificate() {
    return certificates.stream().anyMatch(it -> it.is(ClusterCause.CERTIFICATE_EXPIRED));
  }

  /**
   * Returns a reminder to finish the takeover on the brokers that still keep Kafka's files, or
   * empty if there are none.
   */
  public Optional<String> takeoverSentence() {
    return withKafkaFiles.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("Kafka's files are kept on %s, so retention frees none of their space. When you are"
                    + " sure to stay, run 'barnabas takeover finish' there.")
                .formatted(Amounts.nodes(withKafkaFiles)));
  }

  public List<OnNode> failing() {
    return all.stream().filter(each -> each.task().isFailing()).toList();
  }

  /** The time since a running node last wrote a backup to the object store. */
  public OptionalLong backupAgeMs() {
    return backups().stream().flatMapToLong(task -> task.successAgeMs().stream()).min();
  }

  /**
   * Returns a sentence on the age of the last backup, or empty if no node has an object store for
   * backups.
   */
  public Optional<String> backupSentence() {
    OptionalLong ageMs = backupAgeMs();
    return Optional.of(
            ageMs.isPresent()
                ? "The last backup was written %s ago."
                    .formatted(Amounts.duration(ageMs.getAsLong()))
                : "No node has written a backup since it started.")
        .filter(_ -> !backups().isEmpty());
  }

  private List<Task> backups() {
    return all.stream().map(OnNode::task).filter(task -> task.name().equals("BACKUPS")).toList();
  }
}
