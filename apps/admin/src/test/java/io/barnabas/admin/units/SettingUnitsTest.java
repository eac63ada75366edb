package io.barnabas.admin.units;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingUnitsTest {
  @ParameterizedTest
  @CsvSource({
    "retention.ms, 6m, 360000",
    "retention.ms, 6min, 360000",
    "retention.ms, PT6M, 360000",
    "retention.ms, 7 days, 604800000",
    "retention.ms, 1w, 604800000",
    "retention.ms, 1 d 12 h, 129600000",
    "retention.ms, 2H, 7200000",
    "retention.ms, 1.5s, 1500",
    "retention.ms, 500ms, 500",
    "retention.ms, 0s, 0",
    "retention.ms, -1, -1",
    "retention.bytes, 10Gi, 10737418240",
    "retention.bytes, 1.5 KiB, 1536",
    "log.cleaner.dedupe.buffer.size, 1MiB, 1048576",
    "leader.replication.throttled.rate, 1MiB, 1048576",
    "log.cleaner.io.max.bytes.per.second, 1.7976931348623157E308, 1.7976931348623157E308",
    "log.retention.ms, ${env:RETENTION}, ${env:RETENTION}",
    "group.max.size, 1KiB, 1KiB",
    "cleanup.policy, 6M, 6M"
  })
  void clearValuesBecomePlainNumbers(String name, String written, String stored) {
    assertThat(SettingUnits.parse(name, written)).isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          retention.ms    | 6M             | M may mean months or minutes
          retention.ms    | 1h30M          | M may mean months or minutes
          retention.ms    | 1y             | such as 180d
          retention.ms    | 6 months       | such as 180d
          retention.ms    | 6m15d          | retention.ms takes a number of milliseconds
          retention.ms    | P6M            | retention.ms takes a number of milliseconds
          retention.ms    | 1h-30m         | retention.ms takes a number of milliseconds
          retention.ms    | 1h30           | retention.ms takes a number of milliseconds
          retention.ms    | 0.5ms          | retention.ms takes a number of milliseconds
          retention.ms    | 999999999999d  | retention.ms takes a number of milliseconds
          retention.ms    | 10GiB          | retention.ms takes a number of milliseconds
          retention.ms    | forever        | retention.ms takes a number of milliseconds
          retention.bytes | 10GB           | Write 10GiB for powers of 1024, or 10000000000 for
          retention.bytes | 512m           | Write 512MiB for powers of 1024, or 512000000 for
          retention.bytes | 7d             | retention.bytes takes a number of bytes
          retention.bytes | 99999999999TiB | retention.bytes takes a number of bytes
          """)
  void otherValuesAreRefusedWithTheValidUnits(String name, String written, String reason) {
    assertThatThrownBy(() -> SettingUnits.parse(name, written))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining(reason)
        .hasMessageContaining(name.endsWith(".ms") ? Durations.UNITS : Sizes.UNITS);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 360000, 360000 (6 min), 6min",
    "retention.ms, 31536000000, 31536000000 (365 d), 365d",
    "retention.ms, 129600001, 129600001 (1 d 12 h 1 ms), 1d12h1ms",
    "retention.ms, -1, -1, -1",
    "retention.ms, 9223372036854775807, 9223372036854775807, 9223372036854775807",
    "retention.bytes, 1610612736, 1610612736 (1.5 GiB), 1536MiB",
    "max.message.bytes, 1048588, 1048588 (1.0 MiB), 1048588B",
    "producer_byte_rate, 1048576, 1048576 (1.0 MiB/s), 1MiB",
    "group.max.size, 1024, 1024, 1024"
  })
  void storedValuesArePrintedWithUnits(String name, String stored, String plan, String export) {
    assertThat(SettingUnits.describe(name, stored)).isEqualTo(plan);
    assertThat(SettingUnits.format(name, stored)).isEqualTo(export);
  }

  @Test
  void everyFormattedValueReadsBackExactly() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      String stored = Long.toString(random.nextLong() >> random.nextInt(64) << random.nextInt(50));
      for (String name : List.of("retention.ms", "retention.bytes")) {
        assertThat(SettingUnits.parse(name, SettingUnits.format(name, stored))).isEqualTo(stored);
      }
    }
  }
}
