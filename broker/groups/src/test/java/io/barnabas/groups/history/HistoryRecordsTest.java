package io.barnabas.groups.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Bytes;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.MemberName;
import io.barnabas.world.Randomness;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryRecordsTest {
  private final Randomness random =
      new SimulatedWorld(1, SimulationOptions.defaults()).randomness();

  private String text() {
    return "aü\n\u0000\uD83D\uDE00".repeat(random.nextInt(40));
  }

  private <T> T any(T[] all) {
    return all[random.nextInt(all.length)];
  }

  private OptionalLong number() {
    return random.nextInt(3) == 0 ? OptionalLong.empty() : OptionalLong.of(random.nextLong());
  }

  private GroupEvent event() {
    return new GroupEvent(
        random.nextLong(),
        random.nextLong(),
        any(GroupEvent.Kind.values()),
        any(GroupCause.values()),
        random.nextInt(100) - 1,
        Optional.of(new MemberName(text(), text(), text())).filter(_ -> random.nextInt(2) == 0),
        Optional.of(text()).filter(_ -> random.nextInt(2) == 0),
        number(),
        random.nextInt(1_000),
        Stream.generate(() -> new GroupEvent.Offset(text(), random.nextInt(9), number(), number()))
            .limit(random.nextInt(4))
            .toList());
  }

  @Test
  void everyHistoryIsReadAsItWasWritten() {
    for (int i = 0; i < 300; i++) {
      List<GroupEvent> events = Stream.generate(this::event).limit(1 + random.nextInt(5)).toList();
      GroupHistory history = GroupHistory.NONE.with(events).withRebalanceStart(number());
      GroupHistory read =
          HistoryRecords.decode(HistoryRecords.of("g", history).value().orElseThrow());
      assertThat(read).isEqualTo(history);
      assertThat(read.events()).isEqualTo(events);
    }
  }

  @Test
  void causesAndVersionsOfLaterReleasesDoNoHarm() {
    GroupEvent event =
        new GroupEvent(
            1,
            2,
            GroupEvent.Kind.EPOCH_BUMPED,
            GroupCause.MEMBER_LEFT,
            3,
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            0,
            List.of());
    Bytes value =
        HistoryRecords.of("g", GroupHistory.NONE.with(List.of(event))).value().orElseThrow();
    byte[] later =
        new String(value.array(), StandardCharsets.ISO_8859_1)
            .replace("MEMBER_LEFT", "MEMBER_LOST")
            .getBytes(StandardCharsets.ISO_8859_1);
    assertThat(HistoryRecords.decode(Bytes.of(later)).events())
        .map(GroupEvent::cause)
        .containsExactly(GroupCause.UNKNOWN);
    later[1] = 1;
    assertThat(HistoryRecords.decode(Bytes.of(later))).isEqualTo(GroupHistory.NONE);
  }
}
