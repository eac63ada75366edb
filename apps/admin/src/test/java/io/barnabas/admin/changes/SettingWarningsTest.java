package io.barnabas.admin.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingWarningsTest {
  @ParameterizedTest
  @CsvSource({
    "min.insync.replicas, 5, 2, 'only 3 replicas, so min.insync.replicas=5 acts as 3'",
    "min.insync.replicas, 3, 1, All 3 replicas must be in sync",
    "max.message.bytes, 10, 1KiB, larger than 10 B",
    "max.decompressed.message.bytes, ' 100', 10MiB, larger than 100 B",
    "segment.index.bytes, 12, 1MiB, very many segments",
    "segment.ms, 1s, 1h, every 1000 ms",
    "message.timestamp.before.max.ms, 0, 7d, older than 0 ms",
    "message.timestamp.after.max.ms, 10, 1h, over 10 ms ahead",
    "unclean.leader.election.enable, TRUE, false, lose acknowledged records",
    "flush.messages, 1000, 1, before fsync",
    "retention.ms, 7, 7d, retention.ms=7d"
  })
  void warnsOfARiskyValueAndNotOfAUsualOne(String name, String risky, String usual, String text) {
    assertThat(SettingWarnings.of(Map.of(name, risky), 3))
        .singleElement()
        .asString()
        .contains(text);
    assertThat(SettingWarnings.of(Map.of(name, usual), 3)).isEmpty();
  }
}
