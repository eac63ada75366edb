package io.barnabas.reports.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("seeded")
class JsonReaderTest {
  private enum Open {
    ONE,
    UNKNOWN
  }

  private enum Closed {
    ONE,
    TWO
  }

  private record Leaf(short level, Closed closed, Open open, Uuid id, TopicPartition partition) {}

  private record Tree(
      String text,
      long offset,
      int count,
      double ratio,
      boolean isFull,
      OptionalInt node,
      OptionalLong lag,
      OptionalDouble rate,
      Optional<Leaf> leaf,
      Set<Long> numbers,
      Map<Integer, String> names,
      List<Tree> children) {}

  private record Small(
      int count, boolean isFull, Optional<Closed> closed, List<Open> open, List<Small> more) {
    Small {
      if (count < 0) {
        throw new IllegalArgumentException("The count is negative.");
      }
    }
  }

  private static String text(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(8); i > 0; i--) {
      int letter = random.nextInt(random.nextBoolean() ? 128 : Character.MAX_CODE_POINT);
      text.appendCodePoint(Character.getType(letter) == Character.SURROGATE ? '"' : letter);
    }
    return text.toString();
  }

  private static Tree tree(Random random, int depth) {
    Leaf leaf =
        new Leaf(
            (short) random.nextInt(),
            Closed.values()[random.nextInt(2)],
            Open.ONE,
            new Uuid(random.nextLong(), random.nextLong()),
            new TopicPartition("a-" + text(random), random.nextInt(10_000)));
    return new Tree(
        text(random),
        random.nextLong(),
        random.nextInt(),
        Math.scalb(random.nextGaussian(), random.nextInt(-900, 900)),
        random.nextBoolean(),
        random.ints(random.nextInt(2)).findFirst(),
        random.longs(random.nextInt(2)).findFirst(),
        random.doubles(random.nextInt(2)).findFirst(),
        random.nextBoolean() ? Optional.of(leaf) : Optional.empty(),
        random.longs(random.nextInt(3)).boxed().collect(Collectors.toSet()),
        random.nextBoolean() ? Map.of(random.nextInt(), text(random)) : Map.of(),
        Stream.generate(() -> tree(random, depth - 1)).limit(random.nextInt(depth + 1)).toList());
  }

  @Test
  void whatIsWrittenIsReadBack() {
    for (long seed : Seeds.scaled(2_000)) {
      Tree tree = tree(new Random(seed), 3);
      assertThat(Json.read(Json.bytesOf(tree), Tree.class))
          .as(Seeds.replayOptions(seed))
          .isEqualTo(tree);
      assertThat(Json.read(withLongsAsStrings(tree), Tree.class))
          .as(Seeds.replayOptions(seed))
          .isEqualTo(tree);
    }
  }

  @Test
  void corruptJsonIsRefusedOrIsAnotherValidRecord() {
    byte[] syntax = "{}[]\",:-.0eE\\ntf ".getBytes(StandardCharsets.UTF_8);
    int refused = 0;
    for (long seed : Seeds.scaled(20_000)) {
      Random random = new Random(seed);
      byte[] json = Json.bytesOf(tree(random, 2));
      for (int i = random.nextInt(3); i >= 0; i--) {
        json[random.nextInt(json.length)] =
            random.nextBoolean() ? syntax[random.nextInt(syntax.length)] : (byte) random.nextInt();
      }
      byte[] corrupt =
          random.nextInt(4) == 0 ? Arrays.copyOf(json, random.nextInt(json.length)) : json;
      try {
        assertThat(Json.of(Json.read(corrupt, Tree.class))).startsWith("{");
      } catch (InvalidJsonException expected) {
        refused++;
      } catch (RuntimeException e) {
        throw new AssertionError(Seeds.replayOptions(seed), e);
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void whatAnotherReleaseAddsOrLacksIsTolerated() {
    assertThat(
            Json.read(
                "{\"new\":{\"a\":[1]},\"count\":\"2\",\"open\":[\"NEW\"],\"more\":null}",
                Small.class))
        .isEqualTo(new Small(2, false, Optional.empty(), List.of(Open.UNKNOWN), List.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                         | The JSON must be an object.
          null                       | The JSON must be an object.
          {}                         | The JSON lacks the key "count".
          {"count":null}             | The value at /count must be a number.
          {"count":1.5}              | The value at /count is not a valid int.
          {"count":2147483648}       | The value at /count is not a valid int.
          {"count":-1}               | The count is negative.
          {"count":1,"count":2}      | The value at /count must be given once.
          {"count":1,"full":"true"}  | The value at /full must be true or false.
          {"count":1,"closed":"NEW"} | The value at /closed must be one of [ONE, TWO].
          {"count":1,"more":[{}]}    | The value at /more/0 lacks the key "count".
          {"count":1} {}             | The JSON goes on after its first value.
          {"count":1                 | The text is not JSON, at line 1, column 11.
          """)
  void aRefusalNamesThePlace(String json, String sentence) {
    assertThatThrownBy(() -> Json.read(json, Small.class))
        .isInstanceOf(InvalidJsonException.class)
        .hasMessage(sentence);
  }

  @Test
  void depthAndSizeAreBounded() {
    for (String nested :
        List.of("{\"more\":[".repeat(100_000), "{\"new\":" + "[".repeat(100_000))) {
      assertThatThrownBy(() -> Json.read(nested, Small.class)).hasMessageContaining("too deeply");
    }
    assertThatThrownBy(() -> Json.read("{\"count\":1}" + " ".repeat(Json.MAX_BYTES), Small.class))
        .hasMessageContaining("more than");
  }

  @Test
  void onlyLongsAreQuotedForBrowsers() {
    assertThat(withLongsAsStrings(List.of(1, 2L, OptionalLong.of(Long.MAX_VALUE), 0.5)))
        .isEqualTo("[1,\"2\",\"9223372036854775807\",0.5]");
  }

  @Test
  void aListIsShortenedByItsBytes() {
    List<String> all = List.of("ü", "b", "c");
    assertThat(Json.prefixThatFits(all, 10)).containsExactly("ü", "b");
    assertThat(Json.prefixThatFits(all, 9)).containsExactly("ü");
  }

  private static String withLongsAsStrings(Object value) {
    StringWriter text = new StringWriter();
    try {
      Json.write(value, true, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
