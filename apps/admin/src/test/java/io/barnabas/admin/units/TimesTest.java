package io.barnabas.admin.units;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

class TimesTest {
  @Test
  void anAtSignMarksEpochMilliseconds() {
    assertThat(Times.parseMs("@1799570492957")).hasValue(1_799_570_492_957L);
    assertThatThrownBy(() -> Times.parseMs("@1799570492"))
        .hasMessageContaining("would be 1970-01-21");
    assertThatThrownBy(() -> Times.parseMs("@1799570492957000")).hasMessageContaining("13 digits");
  }

  @Test
  void noTimeBecomesOneOfKafkasSpecialTimestamps() {
    assertThat(Times.parseMs("1969-12-31T23:59:59.999Z")).hasValue(0L);
    assertThat(Times.parseMs("+999999999-01-01T00:00:00Z")).isEmpty();
  }

  @Test
  void aLocalTimeAtAChangeOfTheClocksIsRefused() {
    ZoneId berlin = ZoneId.of("Europe/Berlin");
    assertThatThrownBy(() -> Times.inZone(LocalDateTime.parse("2026-10-25T02:30"), berlin))
        .hasMessageContainingAll("occurs twice", "2026-10-25T02:30+02:00");
    assertThatThrownBy(() -> Times.inZone(LocalDateTime.parse("2026-03-29T02:30"), berlin))
        .hasMessageContaining("does not occur");
    assertThat(Times.inZone(LocalDateTime.parse("2026-10-25T03:30"), berlin))
        .isEqualTo("2026-10-25T02:30:00Z");
  }
}
