package io.barnabas.admin.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogPositionTest {
  @Test
  void parsesEveryFormOfPosition() {
    assertThat(LogPosition.parse("beginning")).isEqualTo(new LogPosition.Beginning());
    assertThat(LogPosition.parse("end")).isEqualTo(new LogPosition.End());
    assertThat(LogPosition.parse("earliest")).isEqualTo(new LogPosition.Beginning());
    assertThat(LogPosition.parse("latest")).isEqualTo(new LogPosition.End());
    assertThat(LogPosition.parse("17")).isEqualTo(new LogPosition.Offset(17));
    assertThat(LogPosition.parse("-3")).isEqualTo(new LogPosition.BeforeEnd(3));
    assertThat(LogPosition.parse("1970-01-01T00:00:01.5Z")).isEqualTo(new LogPosition.Time(1500));
    assertThat(LogPosition.parse("1970-01-01T01:00:00+01:00")).isEqualTo(new LogPosition.Time(0));
    long midnight =
        LocalDate.of(2026, 1, 1).atStartOfDay(ZoneId.systemDefault()).toInstant().toEpochMilli();
    assertThat(LogPosition.parse("2026-01-01")).isEqualTo(new LogPosition.Time(midnight));
    assertThat(LogPosition.parse("2026-01-01T00:00")).isEqualTo(new LogPosition.Time(midnight));
    assertThat(LogPosition.parse("PT1H30M"))
        .isEqualTo(new LogPosition.Since(Duration.ofMinutes(90)));
    assertThat(LogPosition.parse("1h30m")).isEqualTo(new LogPosition.Since(Duration.ofMinutes(90)));
    assertThat(LogPosition.parse("90s")).isEqualTo(new LogPosition.Since(Duration.ofSeconds(90)));
    assertThat(LogPosition.parse("7d")).isEqualTo(new LogPosition.Since(Duration.ofDays(7)));
    assertThat(LogPosition.parse("1d12h")).isEqualTo(new LogPosition.Since(Duration.ofHours(36)));
  }

  @Test
  void timesAndDurationsAreTimes() {
    assertThat(LogPosition.parse("1970-01-01T00:00:01Z").time(5_000)).hasValue(1_000);
    assertThat(LogPosition.parse("PT2S").time(5_000)).hasValue(3_000);
    assertThat(LogPosition.parse("P1D").time(5_000)).hasValue(0);
    assertThat(LogPosition.parse("17").time(5_000)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "start", "1.5", "--1", "2026-13-01", "99999999999999999999", "PT-1S", "P"})
  void otherTextIsRefused(String text) {
    assertThatThrownBy(() -> LogPosition.parse(text))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("not a position in a log");
  }

  @ParameterizedTest
  @CsvSource({
    "1799570492957, @1799570492957",
    "1799570492, @1799570492000",
    "1799570492957000, @1799570492957",
    "20270110, 2027-01-10"
  })
  void aTimeIsNotTakenForAnOffset(long number, String spelling) {
    LogPosition position = LogPosition.parse(Long.toString(number));
    assertThatThrownBy(() -> position.refuseIfMeantAsTime(List.of(50L, 100L)))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("write " + spelling);
    assertThat(LogPosition.parse(spelling)).isInstanceOf(LogPosition.Time.class);
    assertThatNoException().isThrownBy(() -> position.refuseIfMeantAsTime(List.of(50L, number)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"101", "99999999", "9999999999", "999999999999999999"})
  void anotherOffsetBeyondTheEndIsLeftToBeClamped(String text) {
    assertThatNoException()
        .isThrownBy(() -> LogPosition.parse(text).refuseIfMeantAsTime(List.of(100L)));
  }

  @Test
  void monthsAreNotTakenForMinutes() {
    assertThatThrownBy(() -> LogPosition.parse("6M")).hasMessageContaining("ambiguous");
  }
}
