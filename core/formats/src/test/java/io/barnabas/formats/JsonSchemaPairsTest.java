package io.barnabas.formats;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.barnabas.formats.RandomJsonSchemas.Versions;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the verdicts for random pairs of JSON Schemas against the validator library. The library
 * gets the schemas as they were written, so it shares no code with the comparison.
 */
@Tag("seeded")
class JsonSchemaPairsTest {
  private static final int VALUES_PER_PAIR = 100;

  private static final SchemaRegistry VALIDATORS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);

  @Test
  void aCompatibleReaderAcceptsEachValueThatTheWriterAccepts() {
    Seeds seeds = Seeds.scaled(25_000);
    int compatible = 0;
    for (long seed : seeds) {
      SplittableRandom random = new SplittableRandom(seed);
      Versions versions = new RandomJsonSchemas(random).versions();
      Optional<Schema> writer = parse(versions.writer());
      Optional<Schema> reader = parse(versions.reader());
      if (writer.isPresent()
          && reader.isPresent()
          && Examples.problems(reader.get(), writer.get()).isEmpty()) {
        compatible++;
        assertThat(counterexample(versions, random, VALUES_PER_PAIR))
            .as("%s; %s", versions, Seeds.replayOptions(seed))
            .isEmpty();
      }
    }
    // Refusing everything would pass the check above.
    assertThat(compatible).isGreaterThanOrEqualTo(seeds.count() / 4);
  }

  private static Optional<Schema> parse(JsonNode schema) {
    try {
      return Optional.of(Schemas.parse(SchemaType.JSON, schema.toString(), List.of()));
    } catch (InvalidSchemaException e) {
      assertThat(e).hasMessageStartingWith("The JSON Schema is invalid");
      return Optional.empty();
    }
  }

  static Optional<JsonNode> counterexample(Versions versions, SplittableRandom random, int count) {
    var writer = VALIDATORS.getSchema(versions.writer());
    var reader = VALIDATORS.getSchema(versions.reader());
    RandomJsonValues values = new RandomJsonValues(random);
    List<JsonNode> both = List.of(versions.writer(), versions.reader());
    return Stream.concat(
            RandomJsonValues.SIMPLE.stream(),
            Stream.generate(() -> values.near(both.subList(0, 1 + random.nextInt(2)))).limit(count))
        .filter(value -> writer.validate(value, OutputFormat.DEFAULT).isEmpty())
        .filter(value -> !reader.validate(value, OutputFormat.DEFAULT).isEmpty())
        .findFirst();
  }
}
