package io.barnabas.diagnostics.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.MetadataSnapshot;
import io.barnabas.net.Access;
import io.barnabas.reports.Query;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/**
 * The sequences are: 1 to 4 for two brokers at 10 ms, 5 and 6 for a-0 and a-1 and 7 for b-0 at 20
 * ms, and at 30 ms 8 for broker 1's fencing and 9 to 12 for the failover of a.
 */
class EventSelectionTest {
  private static final EventsQuery ALL = EventsQuery.latest(EventsQuery.MAX_LIMIT);

  private MetadataSnapshot state =
      new MetadataSnapshot(ClusterImage.empty("c"), ClusterHistory.EMPTY);

  EventSelectionTest() {
    state =
        state
            .apply(Features.bootstrapRecords(state.image()), 5)
            .apply(List.of(broker(1), broker(2)), 10);
    create("a", 2, List.of(1, 2));
    create("b", 1, List.of(2));
    FenceBrokers fence =
        new FenceBrokers(
            List.of(new FenceBrokers.Incarnation(1, Cause.of(Cause.Type.CONNECTION_LOST, 1))));
    state = state.apply(fence.decide(state.image(), 0).records(), 30);
  }

  private static MetadataRecord broker(int id) {
    return new MetadataRecord.BrokerRegistered(
        new MetadataRecord.BrokerImage(id, 1, new Uuid(7, id), Optional.empty(), List.of()),
        Cause.of(Cause.Type.FIRST_START, id));
  }

  private void create(String name, int partitions, List<Integer> replicas) {
    Uuid id = new Uuid(5, name.hashCode());
    List<MetadataRecord> records =
        new ArrayList<>(List.of(new MetadataRecord.TopicCreated(name, id)));
    for (int number = 0; number < partitions; number++) {
      records.add(
          new MetadataRecord.PartitionAdded(
              id, number, new PartitionImage(replicas, replicas, replicas.getFirst(), 0, 0)));
    }
    state = state.apply(records, 20);
  }

  private EventsReport report(EventsQuery query) {
    return new EventSelection(state.history(), query, Access.UNLIMITED).report();
  }

  private List<Integer> sequences(EventsQuery query) {
    return report(query).events().stream().map(event -> (int) event.sequence()).toList();
  }

  @Test
  void filtersSelect() {
    assertThat(sequences(ALL.ofTopic("a", OptionalInt.of(1)))).containsExactly(6, 11, 12);
    assertThat(sequences(ALL.ofTopic("a", OptionalInt.of(1)).current())).containsExactly(11, 12);
    assertThat(sequences(ALL.ofKinds(Set.of(EventKind.LEADER_CHANGED)))).containsExactly(9, 11);
    assertThat(sequences(ALL.ofNode(2))).containsExactly(3, 4, 7, 9, 11);
    assertThat(sequences(ALL.between(OptionalLong.of(20), OptionalLong.of(30))))
        .containsExactly(5, 6, 7);
  }

  @Test
  void aLimitKeepsTheNewestOrThoseAfterTheCursor() {
    assertThat(sequences(EventsQuery.latest(2))).containsExactly(11, 12);
    assertThat(sequences(EventsQuery.latest(2).afterCursor(5))).containsExactly(6, 7);
    assertThat(report(EventsQuery.latest(2).afterCursor(5)))
        .extracting(EventsReport::cursor, EventsReport::more, EventsReport::dropped)
        .containsExactly(7L, true, false);
    assertThat(report(ALL.afterCursor(99)).cursor()).as("on a node that lags").isEqualTo(99);
    assertThatThrownBy(() -> report(EventsQuery.latest(0)))
        .isInstanceOf(InvalidRequestException.class);
  }

  @Test
  void aFollowerLearnsOfDroppedEvents() {
    Uuid b = state.image().topicByName("b").orElseThrow().id();
    state = state.apply(List.of(new MetadataRecord.TopicDeleted(b)), 40);
    assertThat(report(ALL.afterCursor(6)).dropped()).isTrue();
    assertThat(report(ALL.afterCursor(7)).dropped()).isFalse();
  }

  @Test
  void aclsHideTopicsAndNodes() {
    Access onlyB = (_, type, name) -> type == ResourceType.TOPIC && name.equals("b");
    assertThat(new EventSelection(state.history(), ALL, onlyB).report().events())
        .extracting(Event::topic)
        .containsExactly(Optional.of("b"));
    Access onlyCluster = (_, type, _) -> type == ResourceType.CLUSTER;
    assertThat(new EventSelection(state.history(), ALL, onlyCluster).report().events())
        .hasSize(5)
        .allMatch(event -> event.topic().isEmpty());
  }

  @Test
  void aReportIsCutToItsBytes() {
    state = state.apply(List.of(broker(3)), 40);
    List<Integer> many = IntStream.range(1, 40).boxed().toList();
    create("x".repeat(249), EventsQuery.MAX_LIMIT, many);
    EventsReport report = report(ALL.afterCursor(14));
    assertThat(report.more()).isTrue();
    assertThat(report.cursor()).isEqualTo(report.events().getLast().sequence());
    assertThat(Json.of(report).length()).isBetween(1 << 20, Query.MAX_REPORT_BYTES);
  }

  @Test
  void withoutAHistoryTheReportSaysWhatToDo() {
    assertThat(
            new EventSelection(ClusterHistory.EMPTY, ALL, Access.UNLIMITED).report().unavailable())
        .get()
        .asString()
        .endsWith("barnabas cluster features upgrade barnabas.version=2");
  }
}
