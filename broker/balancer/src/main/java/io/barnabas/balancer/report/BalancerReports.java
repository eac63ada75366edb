package io.barnabas.balancer.report;

import io.barnabas.api.Feature;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.moves.CopyProgress;
import io.barnabas.control.Controller;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.net.Access;
import io.barnabas.reports.Query;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.BalancerReport;
import io.barnabas.reports.balancer.PinsQuery;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.json.Json;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Reports on the balancer. Every broker can, because the balancer's state is in the metadata.
 *
 * @param sizes the bytes of this node's replica of a partition; 0 if it has none
 */
public record BalancerReports(
    Clock clock,
    int nodeId,
    LiveSettings live,
    Controller controller,
    ToLongFunction<TopicIdPartition> sizes)
    implements Feature {
  /**
   * The maximum size of the moves in a report, which leaves space for the state and the watched
   * partitions.
   */
  private static final int MAX_MOVES_BYTES = Query.MAX_REPORT_BYTES / 2;

  private static final Set<Cause.Type> OVERRULING =
      Set.of(
          Cause.Type.MOVES_CANCELLED,
          Cause.Type.REASSIGNMENT_CANCELLED,
          Cause.Type.REASSIGNMENT_STARTED);

  private static final Comparator<Named> IN_TURN =
      Comparator.comparing((Named each) -> !each.move().isRunning())
          .thenComparing(each -> !each.move().isHealing())
          .thenComparing(each -> !each.move().isRequested())
          .thenComparingInt(each -> each.move().rank());

  private record Named(TopicIdPartition id, ManagedMove move) {}

  @Override
  public List<Operation> operations() {
    return List.of(
        Operation.of(
            BalancerQuery.class,
            OperationAcl.DESCRIBE_CLUSTER,
            (query, call) -> report(query, shownTo(call.access()))),
        Operation.of(
            PinsQuery.class,
            OperationAcl.DESCRIBE_CLUSTER,
            (query, call) -> PinList.of(controller.image(), query, shownTo(call.access()))));
  }

  /** The topics that a caller may see in these reports. */
  private static Predicate<String> shownTo(Access access) {
    return name -> access.allowsInListing(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
  }

  private BalancerReport report(BalancerQuery query, Predicate<String> shows) {
    ClusterImage image = controller.image();
    ClusterHistory history = controller.history();
    long nowMs = clock.wallTimeMillis();
    List<Named> selected = query.limit() == 0 ? List.of() : select(image, query, shows);
    CopyProgress progress = CopyProgress.of(image, nodeId, sizes, nowMs);
    OptionalLong cancelledMs = overruledMs(history.nodeEvents());
    return new BalancerReport(
        nowMs,
        image.version(),
        ReleaseLevels.hasBalancer(image)
            ? Optional.of(
                new ReportedState(
                        image, history, BalancerSettings.of(live.asOf(image), image), nowMs)
                    .of(shows))
            : Optional.empty(),
        new BalancerReport.Copies(progress.copiedBytes(), progress.bytesPerSecond()),
        selected.size(),
        Json.prefixThatFits(
            selected.stream().skip(query.from()).limit(query.limit()).map(this::move).toList(),
            MAX_MOVES_BYTES),
        query.watched().stream()
            .filter(name -> shows.test(name.topic()))
            .flatMap(name -> watched(image, history, name, cancelledMs).stream())
            .toList());
  }

  private static List<Named> select(
      ClusterImage image, BalancerQuery query, Predicate<String> shows) {
    return Stream.of(image.balancer().running(), image.balancer().queued())
        .flatMap(moves -> moves.entrySet().stream())
        .map(each -> named(image, each))
        .filter(each -> query.topic().stream().allMatch(each.id().topic()::equals))
        .filter(each -> query.partition().stream().allMatch(it -> it == each.id().partition()))
        .filter(each -> shows.test(each.id().topic()))
        .sorted(IN_TURN)
        .toList();
  }

  private static Named named(ClusterImage image, Map.Entry<PartitionId, ManagedMove> move) {
    PartitionId id = move.getKey();
    String topic = image.topicById(id.topicId()).orElseThrow().name();
    return new Named(new TopicIdPartition(id.topicId(), id.partition(), topic), move.getValue());
  }

  private BalancerReport.Move move(Named named) {
    ManagedMove move = named.move();
    return new BalancerReport.Move(
        named.id().topic(),
        named.id().partition(),
        move.from(),
        move.to(),
        ReportedState.reason(move.cause()),
        move.isRequested(),
        move.isRunning() ? OptionalLong.of(move.startedMs()) : OptionalLong.empty(),
        move.bytes(),
        move.pace().bytesPerSecond(),
        move.isRunning() ? sizes.applyAsLong(named.id()) : 0);
  }

  /**
   * Reports a watched partition's replicas, whether it is moving, and when its move was last
   * cancelled or overruled. The time of a cancellation of all moves counts too, because a move that
   * has not begun leaves no event of its partition.
   */
  private static Optional<BalancerReport.Watched> watched(
      ClusterImage image, ClusterHistory history, BalancerQuery.Name name, OptionalLong allMs) {
    Optional<TopicImage> topic = image.topicByName(name.topic());
    PartitionImage partition = topic.map(it -> it.partitions().get(name.partition())).orElse(null);
    if (partition == null) {
      return Optional.empty();
    }
    PartitionId id = new PartitionId(topic.orElseThrow().id(), name.partition());
    boolean hasMove = image.balancer().move(id).isPresent();
    OptionalLong ownMs =
        hasMove
            ? OptionalLong.empty()
            : overruledMs(
                history.partitionEvents(name.topic()::equals, OptionalInt.of(name.partition())));
    return Optional.of(
        new BalancerReport.Watched(
            name.topic(),
            name.partition(),
            partition.replicas(),
            hasMove || partition.isReassigning(),
            Stream.of(ownMs, allMs).flatMapToLong(OptionalLong::stream).max()));
  }

  private static OptionalLong overruledMs(Stream<StoredEvent> events) {
    return events
        .filter(each ->
            each.kind() == EventKind.REPLICAS_CHANGED || each.kind() == EventKind.BALANCER_PAUSED)
        .map(StoredEvent::event)
        .filter(event -> OVERRULING.contains(event.cause().type()))
        .mapToLong(ClusterEvent::timeMs)
        .max();
  }
}
