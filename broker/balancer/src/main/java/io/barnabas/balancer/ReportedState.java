package io.barnabas.balancer;

import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.metadata.moves.Holds;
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
record ReportedState(ClusterImage image, ClusterHistory history, BalancerSettings settings) {
  private static final int MAX_EXAMPLES = 10;

  /** After each of these the active controller counts a broker's absence anew. */
  private static final Set<ClusterEvent.Kind> RESTARTING =
      Set.of(
          ClusterEvent.Kind.BROKER_FENCED,
          ClusterEvent.Kind.MAINTENANCE_ENDED,
          ClusterEvent.Kind.CONTROLLER_CHANGED);

  BalancerReport.State of(Predicate<String> showsTopic) {
    BalancerImage balancer = image.balancer();
    return new BalancerReport.State(
        settings.mode().name().toLowerCase(Locale.ROOT),
        balancer.isPaused(),
        balancer.stall().map(ReportedState::reason),
        balancer.marked(Mark.Kind.MAINTENANCE).stream()
            .map(id -> maintenance(id, showsTopic))
            .toList(),
        balancer.marked(Mark.Kind.FILLING),
        absent(),
        first(Mark.Kind.VOTER_LOST)
            .flatMap(
                lost ->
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
    return image.balancer().marked(kind).stream().findFirst();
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
    Set<Integer> ids = new TreeSet<>(Holds.absentWithReplicas(image));
    image.brokers().values().stream().filter(BrokerImage::fenced).forEach(it -> ids.add(it.id()));
    List<Integer> active =
        image.brokers().values().stream()
            .filter(BrokerImage::isActive)
            .map(BrokerImage::id)
            .toList();
    return ids.stream().map(id -> absence(id, active)).toList();
  }

  private BalancerReport.Absence absence(int broker, List<Integer> active) {
    int replicas = 0;
    boolean hasTarget = false;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        if (partition.replicas().contains(broker)) {
          replicas++;
          hasTarget =
              hasTarget
                  || (partition.leader() != PartitionImage.NO_LEADER
                      && !settings.excludes(topic.name())
                      && (partition.isReassigning() || !partition.replicas().containsAll(active)));
        }
      }
    }
    boolean heals =
        hasTarget
            && settings.mode() == BalancerSettings.Mode.ON
            && !image.balancer().has(Mark.Kind.MAINTENANCE, broker);
    return new BalancerReport.Absence(
        broker, replicas, heals ? replaceAtMs(broker) : OptionalLong.empty());
  }

  private OptionalLong replaceAtMs(int broker) {
    // One check sees the absence and another that it is long enough, each half an interval late.
    long waitMs =
        Math.min(settings.healAfterMs(), Long.MAX_VALUE / 4)
            + Math.min(settings.checkIntervalMs(), Long.MAX_VALUE / 4);
    return history
        .ofNodes()
        .filter(each -> RESTARTING.contains(each.kind()))
        .map(StoredEvent::event)
        .filter(it -> it.node() == broker || it.kind() == ClusterEvent.Kind.CONTROLLER_CHANGED)
        .mapToLong(it -> it.timeMs() + waitMs)
        .max();
  }
}
