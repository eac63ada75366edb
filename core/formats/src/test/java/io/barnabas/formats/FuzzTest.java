package io.barnabas.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changed schemas, records and JSON are refused with a reason, or keep the formats' promises. */
class FuzzTest {
  private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[\\w.]+|\\s+|.");

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void schemas(SchemaType type) {
    Schema original = Schemas.parse(type, Examples.text(type), List.of());
    byte[] record = original.encode(Examples.value(type), Optional.empty());
    forSeeds(
        500,
        random -> {
          String text =
              type == SchemaType.PROTOBUF && random.nextBoolean()
                  ? Base64.getEncoder()
                      .encodeToString(
                          changed(Base64.getDecoder().decode(original.serialized()), random))
                  : changed(Examples.text(type), random);
          Optional<Schema> parsed = attempt(() -> Schemas.parseStored(type, text, List.of()));
          parsed.ifPresent(schema -> check(schema, original, record));
          return parsed.isPresent();
        });
  }

  private static void check(Schema schema, Schema original, byte[] record) {
    Schema again = Schemas.parseStored(schema.type(), schema.canonical(), List.of());
    assertThat(again.canonical()).isEqualTo(schema.canonical());
    assertThat(Schemas.parseStored(schema.type(), schema.normalized(), List.of()).normalized())
        .isEqualTo(schema.normalized());
    assertThat(again.serialized()).isEqualTo(schema.serialized());
    assertThat(Examples.problems(schema, again)).isEmpty();
    var _ = Examples.problems(schema, original) + Examples.problems(original, schema);
    var _ = attempt(() -> Examples.decode(schema, record));
    var _ = attempt(() -> schema.encode(Examples.value(schema.type()), Optional.empty()));
  }

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void records(SchemaType type) {
    Schema schema = Schemas.parse(type, Examples.text(type), List.of());
    byte[] record = schema.encode(Examples.value(type), Optional.empty());
    assertThat(Examples.decode(schema, record)).isEqualTo(Examples.value(type));
    Schema anyJson = Schemas.parse(SchemaType.JSON, "true", List.of());
    forSeeds(
        3_000,
        random -> {
          Optional<String> json = attempt(() -> Examples.decode(schema, changed(record, random)));
          json.ifPresent(
              it -> assertThat(Examples.decode(anyJson, it.getBytes(UTF_8))).isNotEmpty());
          return json.isPresent();
        });
  }

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void json(SchemaType type) {
    Schema schema = Schemas.parse(type, Examples.text(type), List.of());
    forSeeds(
        1_000,
        random -> {
          String json = changed(Examples.value(type), random);
          Optional<byte[]> bytes = attempt(() -> schema.encode(json, Optional.empty()));
          bytes.ifPresent(it ->
              assertThat(schema.encode(Examples.decode(schema, it), Optional.empty()))
                  .isEqualTo(it));
          return bytes.isPresent();
        });
  }

  /** A round says whether its input was taken. Both must happen. */
  private static void forSeeds(int count, Predicate<SplittableRandom> round) {
    Set<Boolean> outcomes = new HashSet<>();
    for (long seed : Seeds.atLeast(count)) {
      assertThatCode(() -> outcomes.add(round.test(new SplittableRandom(seed))))
          .as(Seeds.replayOptions(seed))
          .doesNotThrowAnyException();
    }
    assertThat(outcomes).hasSize(2);
  }

  private static <T> Optional<T> attempt(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (InvalidSchemaException | MismatchException e) {
      assertThat(e.getMessage()).hasSizeBetween(5, 401);
      return Optional.empty();
    }
  }

  /** Replaces a token, mostly by one of its kind, so that many results are still well-formed. */
  private static String changed(String text, SplittableRandom random) {
    List<String> tokens =
        new ArrayList<>(TOKEN.matcher(text).results().map(it -> it.group()).toList());
    List<String> words = new ArrayList<>(tokens.stream().filter(FuzzTest::isWord).toList());
    words.addAll(List.of("null", "-1", "0", "1e9", "{}", "[]", "\"\"", "false", "map", "\"\\n\""));
    for (int changes = 1 + random.nextInt(2); changes > 0; ) {
      int place = random.nextInt(tokens.size());
      if (isWord(tokens.get(place)) || random.nextInt(10) == 0) {
        List<String> choice = random.nextInt(10) == 0 ? tokens : words;
        tokens.set(place, choice.get(random.nextInt(choice.size())));
        changes--;
      }
    }
    return String.join("", tokens);
  }

  private static boolean isWord(String token) {
    return token.charAt(0) == '"' || Character.isLetterOrDigit(token.charAt(0));
  }

  private static byte[] changed(byte[] bytes, SplittableRandom random) {
    byte[] copy =
        Arrays.copyOf(
            bytes, random.nextInt(8) == 0 ? 1 + random.nextInt(bytes.length) : bytes.length);
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      int place = random.nextInt(copy.length);
      copy[place] = (byte) (random.nextBoolean() ? random.nextInt() : copy[place] + 1);
    }
    return copy;
  }
}
