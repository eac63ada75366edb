package io.barnabas.balancer.report;

import io.barnabas.balancer.control.BalancerDeadlines;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.moves.HoldReasons;
import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.reports.balancer.BalancerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Derives the balancer's state, for a report, from the metadata and the history. Pure. */
public record ReportedState(
    ClusterImage image, ClusterHistory history, BalancerSettings settings, long nowMs) {
  private static final int MAX_EXAMPLES = 10;

  public BalancerReport.State of(Predicate<String> showsTopic) {
    BalancerImage balancer = image.balancer();
    return new BalancerReport.State(
        settings.mode().name().toLowerCase(Locale.ROOT),
        balancer.isPaused(),
        balancer.stall().map(ReportedState::reason),
        forecast().postponedWork(),
        balancer.nodesMarked(Mark.Kind.MAINTENANCE).stream()
            .map(id -> maintenance(id, showsTopic))
            .toList(),
        balancer.nodesMarked(Mark.Kind.FILLING),
        absent(),
        first(Mark.Kind.VOTER_LOST)
            .flatMap(lost ->
                first(Mark.Kind.VOTER_CHOSEN)
                    .map(chosen -> new BalancerReport.VoterReplacement(lost, chosen))),
        balancer.running().size(),
        balancer.queued().size(),
        Stream.of(balancer.running(), balancer.queued())
            .flatMap(moves -> moves.values().stream())
            .mapToLong(ManagedMove::bytes)
            .sum());
  }

  static BalancerReport.Reason reason(Cause cause) {
    return new BalancerReport.Reason(
        cause.type().name(),
        cause.node() == Cause.NO_NODE ? OptionalInt.empty() : OptionalInt.of(cause.node()),
        cause.inWords());
  }

  private Optional<Integer> first(Mark.Kind kind) {
    return image.balancer().nodesMarked(kind).stream().findFirst();
  }

  private BalancerReport.Maintenance maintenance(int broker, Predicate<String> showsTopic) {
    List<String> examples = new ArrayList<>();
    int leads = 0;
    for (TopicImage topic : image.topics().values()) {
      for (var partition : topic.partitions().entrySet()) {
        if (partition.getValue().leader() == broker) {
          leads++;
          if (examples.size() < MAX_EXAMPLES && showsTopic.test(topic.name())) {
            examples.add(topic.name() + "-" + partition.getKey());
          }
        }
      }
    }
    return new BalancerReport.Maintenance(broker, leads, examples.stream().sorted().toList());
  }

  private List<BalancerReport.Absence> absent() {
    Set<Integer> ids = new TreeSet<>(HoldReasons.absentWithReplicas(image));
    image.brokers().values().stream().filter(BrokerImage::fenced).forEach(it -> ids.add(it.id()));
    return ids.stream().map(this::absence).toList();
  }

  private BalancerReport.Absence absence(int broker) {
    long replicas =
        image.topics().values().stream()
            .flatMap(topic -> topic.partitions().values().stream())
            .filter(partition -> partition.replicas().contains(broker))
            .count();
    return new BalancerReport.Absence(
        broker,
        (int) replicas,
        replicas == 0 ? OptionalLong.empty() : forecast().replaceAtMs(broker));
  }

  private MoveForecast forecast() {
    return new MoveForecast(new BalancerDeadlines(image, history, settings), nowMs);
  }
}
