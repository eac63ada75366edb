package io.barnabas.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.avro.Schema.Parser;
import org.apache.avro.io.parsing.ValidatingGrammarGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Compares random pairs of Avro schemas, with Apache Avro's own parser and reader as the oracle.
 */
class AvroPairsTest {
  private record Pair(String reader, String writer) {}

  @Test
  void avrosOwnReaderReadsAllThatIsCalledCompatible() {
    Seeds seeds = Seeds.atLeast(1_500);
    int compatible = 0;
    List<String> counterexamples = new ArrayList<>();
    for (long seed : seeds) {
      SplittableRandom random = new SplittableRandom(seed);
      Pair pair = pair(random);
      if (Examples.problems(ours(pair.reader()), ours(pair.writer())).isEmpty()) {
        compatible++;
        long values = random.nextLong();
        Throwable failure = failure(pair.reader(), pair.writer(), values);
        // The library cannot read a few recursive schemas even with the schema itself.
        if (failure != null && failure(pair.writer(), pair.writer(), values) == null) {
          counterexamples.add("%s: %s; %s".formatted(pair, failure, Seeds.replayOptions(seed)));
        }
      }
    }
    assertThat(counterexamples.stream().limit(3))
        .as("%s of %s compatible pairs have a counterexample", counterexamples.size(), compatible)
        .isEmpty();
    assertThat(compatible).isBetween(seeds.count() / 5, seeds.count() / 2);
  }

  private static @Nullable Throwable failure(String reader, String writer, long seed) {
    return catchThrowable(
        () -> new AvroRoundTrip(new SplittableRandom(seed)).check(theirs(reader), theirs(writer)));
  }

  @Test
  void theCanonicalFormIsThatOfAvrosOwnParser() {
    for (long seed : Seeds.atLeast(300)) {
      String text = pair(new SplittableRandom(seed)).reader();
      assertThat(ours(text).canonical())
          .as("%s; %s", text, Seeds.replayOptions(seed))
          .isEqualTo(theirs(text).toString());
    }
  }

  /** Two different schemas: mostly one and a change of it, in either order, or two such changes. */
  private static Pair pair(SplittableRandom random) {
    RandomAvro schemas = new RandomAvro(random);
    while (true) {
      JsonNode first = schemas.schema();
      JsonNode earlier = random.nextInt(3) == 0 ? schemas.changed(first) : first;
      JsonNode later =
          switch (random.nextInt(20)) {
            case 0 -> schemas.schema();
            case 1, 2 -> schemas.changed(first);
            default -> schemas.changed(earlier);
          };
      if (!later.equals(earlier) && isValid(earlier) && isValid(later)) {
        return random.nextInt(4) == 0
            ? new Pair(earlier.toString(), later.toString())
            : new Pair(later.toString(), earlier.toString());
      }
    }
  }

  /** The library parses a record that always contains itself, but can build no grammar for it. */
  private static boolean isValid(JsonNode schema) {
    return catchThrowable(
            () -> new ValidatingGrammarGenerator().generate(theirs(schema.toString())))
        == null;
  }

  private static Schema ours(String text) {
    return Schemas.parseStored(SchemaType.AVRO, text, List.of());
  }

  private static org.apache.avro.Schema theirs(String text) {
    return new Parser().setValidateDefaults(false).parse(text);
  }
}
