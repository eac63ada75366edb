package io.barnabas.reports.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class JsonTest {
  private record Inner(short level, Path file) {}

  private record Outer(
      @Json.Inline TopicPartition id,
      boolean isFull,
      List<Integer> isr,
      OptionalLong lag,
      @Json.OmitEmpty OptionalInt leader,
      @Json.Ignore Object hidden,
      @Json.Inline Optional<Inner> inner) {}

  @Test
  void aRecordHasItsComponentsInTheirOrder() {
    TopicPartition id = new TopicPartition("t", 3);
    Optional<Inner> inner = Optional.of(new Inner((short) 1, Path.of("a/b")));
    assertThat(
            Json.of(
                new Outer(
                    id,
                    true,
                    List.of(1),
                    OptionalLong.of(Long.MAX_VALUE),
                    OptionalInt.of(2),
                    this,
                    inner)))
        .isEqualTo(
            """
            {"topic":"t","partition":3,"full":true,"isr":[1],"lag":9223372036854775807,"leader":2,\
            "level":1,"file":"a/b"}\
            """);
    assertThat(
            Json.of(
                new Outer(
                    id,
                    false,
                    List.of(),
                    OptionalLong.empty(),
                    OptionalInt.empty(),
                    this,
                    Optional.empty())))
        .isEqualTo("{\"topic\":\"t\",\"partition\":3,\"full\":false,\"isr\":[],\"lag\":null}");
  }

  @Test
  void controlCharactersAreEscapedInKeysAndValues() {
    assertThat(Json.of(Map.of("\b\n", "\f\u001b/ü😀")))
        .isEqualTo("{\"\\u0008\\n\":\"\\u000c\\u001b/ü😀\"}");
  }

  @Test
  void valuesWithoutJsonAreRefused() {
    assertThatThrownBy(() -> Json.of(List.of(this))).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Json.of(Double.NaN)).isInstanceOf(IllegalArgumentException.class);
  }
}
