package io.barnabas.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.reports.json.Json;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class JsonFieldTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          id=9007199254740993  | {"id":9007199254740993}           | true
          id=9007199254740993  | {"id":9007199254740992}           | false
          id=1.50              | {"id":15e-1}                      | true
          id=1                 | {"id":1e999999999999}             | false
          id=42                | {"id":"42"}                       | true
          id=42                | {"id":"42.0"}                     | false
          id=42                | {"other":{"id":42}}               | false
          i=42                 | {"id":42}                         | false
          $.a.b=x=y            | {"a":{"b":"x=y"}}                 | true
          .a.b=x               | {"a":{"c":[1]},"a.b":"x"}         | true
          items[1].sku=ü       | {"items":[{},{"sku":"\\u00fc"}]}  | true
          items[0].sku=a       | {"items":[{},{"sku":"a"}]}        | false
          a=null               | {"a":null}                        | true
          a=                   | {"a":""}                          | true
          a                    | {"a":{}}                          | true
          a={                  | {"a":{}}                          | false
          a                    | a                                 | false
          """)
  void matches(String condition, String json, boolean expected) {
    assertThat(JsonField.parse(condition).matches(json.getBytes(UTF_8))).isEqualTo(expected);
  }

  @Test
  void aConditionNeedsAPath() {
    assertThatThrownBy(() -> JsonField.parse("=1")).isInstanceOf(InvalidArgumentException.class);
  }

  @Test
  void deepNestingIsNoMatch() {
    assertThat(JsonField.parse("a").matches("[".repeat(1 << 20).getBytes(UTF_8))).isFalse();
  }

  static LongStream seeds() {
    return Seeds.atLeast(20).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void findsEachNumberOnlyAtItsPathAndSurvivesDamage(long seed) {
    Random random = new Random(seed);
    Map<String, Long> leaves = new HashMap<>();
    byte[] json = Json.of(value(random, "", 3, leaves)).getBytes(UTF_8);
    assertThat(leaves).isNotEmpty();
    leaves.forEach((path, number) -> {
      assertThat(JsonField.parse(path + "=" + number).matches(json)).isTrue();
      JsonField neighbour = JsonField.parse(path + "=" + (number + 1));
      assertThat(neighbour.matches(json)).isFalse();
      byte[] damaged = Arrays.copyOf(json, 1 + random.nextInt(json.length));
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      assertThat(JsonField.parse(path + ".missing").matches(damaged)).isFalse();
    });
  }

  private static Object value(Random random, String path, int depth, Map<String, Long> leaves) {
    if (depth == 0) {
      return leaves.computeIfAbsent(path, _ -> random.nextLong(Long.MAX_VALUE));
    }
    boolean isArray = random.nextBoolean();
    List<Object> elements = new ArrayList<>();
    Map<String, Object> fields = new HashMap<>();
    for (int i = 0, size = 1 + random.nextInt(3); i < size; i++) {
      String name = "k".repeat(i + 1);
      String below = path + (isArray ? "[" + i + "]" : "." + name);
      elements.add(value(random, below, random.nextInt(depth), leaves));
      fields.put(name, elements.getLast());
    }
    return isArray ? elements : fields;
  }
}
