package io.barnabas.groups.reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.history.GroupHistory;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupEventsQuery;
import io.barnabas.reports.groups.GroupEventsReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EventSelectionTest {
  private static GroupHistory history(long... sequences) {
    OptionalLong none = OptionalLong.empty();
    List<GroupEvent.Offset> offsets = List.of(new GroupEvent.Offset("secret", 0, none, none));
    return GroupHistory.NONE.with(
        LongStream.of(sequences)
            .mapToObj(n ->
                new GroupEvent(
                    n,
                    n,
                    GroupEvent.Kind.OFFSETS_CHANGED,
                    GroupCause.OFFSETS_EXPIRED,
                    -1,
                    Optional.empty(),
                    Optional.empty(),
                    none,
                    1,
                    offsets))
            .toList());
  }

  private static GroupEventsReport report(GroupEventsQuery query) {
    EventSelection selection = new EventSelection(query);
    selection.add("a", 0, history(1, 4, 7));
    selection.add("b", 0, history(2, 8));
    selection.add("c", 1, history(3, 4));
    return selection.report(_ -> false);
  }

  @Test
  void pagesMissAndRepeatNothing() {
    Map<Integer, Long> cursor = new HashMap<>();
    List<Event> all = new ArrayList<>();
    GroupEventsReport page;
    do {
      page = report(twoAfter(cursor));
      all.addAll(page.events());
      cursor.putAll(page.cursor());
    } while (page.more());
    assertThat(all).map(Event::sequence).containsExactly(1L, 2L, 3L, 4L, 4L, 7L, 8L);
    assertThat(all).noneMatch(event -> event.toString().contains("secret"));
  }

  @Test
  void theNewestEventsComeWithACursorBehindAll() {
    GroupEventsReport newest = report(latest(2));
    assertThat(newest.events()).map(Event::sequence).containsExactly(7L, 8L);
    assertThat(newest.more()).isTrue();
    assertThat(report(twoAfter(newest.cursor())).events()).isEmpty();
    var between =
        new GroupEventsQuery(
            Optional.empty(), OptionalLong.of(2), OptionalLong.of(4), Optional.empty(), 9);
    assertThat(report(between).events()).map(Event::sequence).containsExactly(2L, 3L);
  }

  private static GroupEventsQuery twoAfter(Map<Integer, Long> cursor) {
    return new GroupEventsQuery(
        Optional.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        Optional.of(Map.copyOf(cursor)),
        2);
  }

  /** The newest events of all groups. */
  static GroupEventsQuery latest(int limit) {
    return new GroupEventsQuery(
        Optional.empty(), OptionalLong.empty(), OptionalLong.empty(), Optional.empty(), limit);
  }
}
