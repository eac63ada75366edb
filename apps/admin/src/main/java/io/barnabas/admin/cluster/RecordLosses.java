package io.barnabas.admin.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.replicas.Losses;
import io.barnabas.reports.replicas.Losses.Loss;
import io.barnabas.reports.replicas.SetAsideReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The losses of acknowledged records that some nodes report.
 *
 * @param listed by topic, partition and node, and then the oldest first
 * @param unlisted the number of further losses, for which the nodes' reports had no space
 */
public record RecordLosses(List<OnNode> listed, long unlisted) {
  public static final RecordLosses NONE = new RecordLosses(List.of(), 0);

  /**
   * The maximum number of partitions that get a finding of their own. Losses in further partitions
   * share one finding.
   */
  private static final int MAX_PARTITIONS = 20;

  private static final int MAX_LOSSES_OF_PARTITION = 6;

  /** One loss on one node. Each replica that had the records reports them. */
  public record OnNode(int node, @Json.Inline Loss loss) {
    public TopicPartition id() {
      return new TopicPartition(loss.topic(), loss.partition());
    }

    /** Returns a sentence that describes the loss, with the node and the lost offsets. */
    public String sentence() {
      return "On node %s: %s%s"
          .formatted(
              node,
              loss.reason().orElse("The offsets and the folder need Describe on the cluster."),
              loss.hasRecords() ? "" : " The node has no copy to export.");
    }

    private Optional<ShellCommand> export() {
      return loss.path()
          .filter(_ -> loss.hasRecords())
          .map(path -> ShellCommand.of("log export", path));
    }
  }

  public RecordLosses {
    listed =
        listed.stream()
            .sorted(
                Comparator.comparing((OnNode it) -> it.loss().topic())
                    .thenComparingInt(it -> it.loss().partition())
                    .thenComparingInt(OnNode::node)
                    .thenComparingLong(it -> it.loss().timeMs()))
            .toList();
  }

  /** The unaccepted losses in the reports of some nodes. */
  public static RecordLosses fromReports(Map<Integer, SetAsideReport> reports) {
    RecordLosses all = NONE;
    for (Map.Entry<Integer, SetAsideReport> report : reports.entrySet()) {
      all = all.plus(report.getValue().losses().map(it -> of(report.getKey(), it)).orElse(NONE));
    }
    return all;
  }

  public static RecordLosses of(int node, Losses losses) {
    return new RecordLosses(
        losses.newest().stream().map(loss -> new OnNode(node, loss)).toList(),
        losses.total() - losses.newest().size());
  }

  public RecordLosses plus(RecordLosses more) {
    return new RecordLosses(
        Stream.concat(listed.stream(), more.listed.stream()).toList(), unlisted + more.unlisted);
  }

  public boolean isEmpty() {
    return listed.isEmpty();
  }

  /** One finding for each of the first partitions, and one for all other losses. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    shownLossesByPartition().forEach(losses -> findings.add(finding(losses)));
    describeUnshownLosses()
        .map(what ->
            Finding.of(TopicCause.RECORDS_LOST, what)
                .step("Accept the losses above, and ask again, or explain one topic."))
        .ifPresent(findings::add);
    return findings;
  }

  /** Returns the lines in which {@code cluster status} describes the record losses. */
  public List<String> sentences() {
    return Stream.concat(
            shownLossesByPartition().stream()
                .flatMap(List::stream)
                .map(each -> describeLoss(each.id()) + " " + each.sentence()),
            describeUnshownLosses().stream())
        .toList();
  }

  /**
   * Returns the advice on the record losses for {@code cluster status}, with each command inside
   * its sentence.
   */
  List<String> toDo() {
    return findings().stream()
        .flatMap(finding -> finding.steps().stream())
        .map(Step::sentences)
        .toList();
  }

  /** The losses that fit into the findings, by partition. */
  private List<List<OnNode>> shownLossesByPartition() {
    return listed.stream()
        .collect(groupingBy(OnNode::id, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .limit(MAX_PARTITIONS)
        .map(losses -> losses.stream().limit(MAX_LOSSES_OF_PARTITION).toList())
        .toList();
  }

  private Optional<String> describeUnshownLosses() {
    long hidden =
        unlisted + listed.size() - shownLossesByPartition().stream().mapToLong(List::size).sum();
    return Optional.of(hidden)
        .filter(count -> count > 0)
        .map(count -> Amounts.countIs(count, "further folder") + " set aside for lost records.");
  }

  private static String describeLoss(TopicPartition id) {
    return "%s has lost acknowledged records.".formatted(id);
  }

  private static Finding finding(List<OnNode> losses) {
    OnNode first = losses.getFirst();
    TopicPartition id = first.id();
    List<Step> steps = new ArrayList<>();
    for (OnNode each : losses) {
      String text =
          "Export what is set aside of %s, on the machine of node %s.".formatted(id, each.node());
      each.export().ifPresent(command -> steps.add(Step.onNode(text, command)));
    }
    steps.add(
        Step.of(
            "Accept the loss in %s, which keeps the files.".formatted(id),
            ShellCommand.of("cluster accept-loss", id.topic() + ":" + id.partition())));
    boolean isOnOneNode = losses.stream().allMatch(each -> each.node() == first.node());
    return Finding.of(TopicCause.RECORDS_LOST, describeLoss(id))
        .since(losses.stream().mapToLong(each -> each.loss().timeMs()).min())
        .because(first.sentence())
        .details(losses.stream().skip(1).map(OnNode::sentence).toList())
        .onNode(isOnOneNode ? OptionalInt.of(first.node()) : OptionalInt.empty())
        .steps(steps);
  }
}
