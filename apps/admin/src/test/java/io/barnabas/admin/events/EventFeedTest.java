package io.barnabas.admin.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.events.Event;
import io.barnabas.reports.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventFeedTest {
  @Test
  void aHistoryKeepsItsOrderIfTheNextControllersClockIsBehind() {
    List<Event> cluster = List.of(at(10), at(30), at(20), at(50));
    List<Event> groups = List.of(at(25), at(40));
    assertThat(EventFeed.mergeByTime(List.of(cluster, groups)))
        .extracting(Event::timeMs)
        .containsExactly(10L, 25L, 30L, 20L, 40L, 50L);
  }

  private static Event at(long timeMs) {
    return Json.read(
        "{'sequence':0,'timeMs':%s,'kind':'UNKNOWN','cause':'','reason':'','message':''}"
            .formatted(timeMs)
            .replace('\'', '"'),
        Event.class);
  }
}
