package io.barnabas.formats.avro;

import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;

/** The rules of schema resolution in Avro's specification. For one use. */
final class AvroComparison {
  private static final int MAX_STEPS = 2_000_000;

  /** The types that a reader takes besides its own. */
  private static final Map<Schema.Type, Set<Schema.Type>> PROMOTIONS =
      Map.of(
          Schema.Type.LONG, Set.of(Schema.Type.INT),
          Schema.Type.FLOAT, Set.of(Schema.Type.INT, Schema.Type.LONG),
          Schema.Type.DOUBLE, Set.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT),
          Schema.Type.STRING, Set.of(Schema.Type.BYTES),
          Schema.Type.BYTES, Set.of(Schema.Type.STRING));

  private static final int ENTRY_BYTES = 80;

  private record Pair(Schema reader, Schema writer, String path) {
    long heapBytes() {
      return ENTRY_BYTES + 2L * path.length();
    }
  }

  private final Direction direction;
  private final Steps steps = new Steps(MAX_STEPS);
  private final Steps heapBytes;
  private final Deque<Pair> due = new ArrayDeque<>();
  private final Set<List<String>> comparedNames = new HashSet<>();
  private final List<Incompatibility> problems = new ArrayList<>();

  private AvroComparison(Direction direction, long characters) {
    heapBytes = new Steps(SchemaLimits.rememberedBytes(characters));
    this.direction = direction;
  }

  static List<Incompatibility> problems(
      Schema reader, Schema writer, Direction direction, long characters) {
    AvroComparison comparison = new AvroComparison(direction, characters);
    try {
      comparison.schedule(reader, writer, isNamed(reader) ? reader.getName() : "");
      while (!comparison.due.isEmpty()) {
        comparison.compare(comparison.due.remove());
      }
    } catch (Steps.ExhaustedException e) {
      return Incompatibility.tooComplex();
    }
    return List.copyOf(comparison.problems);
  }

  private void schedule(Schema reader, Schema writer, String path) {
    steps.take(10);
    due.add(new Pair(reader, writer, path));
    heapBytes.take(due.getLast().heapBytes());
  }

  private void compare(Pair pair) {
    heapBytes.take(-pair.heapBytes());
    Schema reader = pair.reader();
    Schema writer = pair.writer();
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> schedule(reader, branch, pair.path()));
    } else if (reader.isUnion()) {
      chooseBranch(pair);
    } else if (!matches(reader, writer)) {
      refuseType(pair);
    } else if (!isNamed(reader)
        || comparedNames.add(List.of(reader.getFullName(), writer.getFullName()))) {
      heapBytes.take(isNamed(reader) ? ENTRY_BYTES : 0);
      switch (reader.getType()) {
        case RECORD -> compareFields(pair);
        case ENUM -> compareSymbols(pair);
        case FIXED -> compareSizes(pair);
        case ARRAY ->
            schedule(reader.getElementType(), writer.getElementType(), pair.path() + "[]");
        case MAP -> schedule(reader.getValueType(), writer.getValueType(), pair.path() + "{}");
        default -> {}
      }
    }
  }

  private static boolean isNamed(Schema type) {
    return type.getType() == Schema.Type.RECORD
        || type.getType() == Schema.Type.ENUM
        || type.getType() == Schema.Type.FIXED;
  }

  /** Whether the types fit, whatever they contain. */
  private boolean matches(Schema reader, Schema writer) {
    steps.take(1);
    if (reader.getType() != writer.getType()) {
      return PROMOTIONS.getOrDefault(reader.getType(), Set.of()).contains(writer.getType());
    }
    if (!isNamed(reader) || reader.getName().equals(writer.getName())) {
      return true;
    }
    Set<String> aliases = reader.getAliases();
    steps.take(aliases.size());
    return aliases.contains(writer.getFullName());
  }

  private void chooseBranch(Pair pair) {
    List<Schema> branches = pair.reader().getTypes();
    Optional<Schema> branch =
        Optional.ofNullable(pair.reader().getIndexNamed(pair.writer().getFullName()))
            .map(branches::get)
            .filter(it -> matches(it, pair.writer()))
            .or(() -> branches.stream().filter(it -> matches(it, pair.writer())).findFirst());
    String type = pair.writer().getFullName();
    branch.ifPresentOrElse(
        it -> schedule(it, pair.writer(), pair.path()),
        () ->
            add(
                "MISSING_UNION_BRANCH",
                pair.path(),
                "%s writes %s, which the union in %s lacks"
                    .formatted(direction.writer(), type, direction.reader()),
                direction.choose(
                    "Keep %s in the union.".formatted(type),
                    "Put the new type into a new field.")));
  }

  private void refuseType(Pair pair) {
    String read = pair.reader().getFullName();
    String written = pair.writer().getFullName();
    String problem =
        "%s writes %s, which %s cannot read as %s"
            .formatted(direction.writer(), written, direction.reader(), read);
    if (pair.reader().getType() == pair.writer().getType()) {
      String remedy =
          direction.choose(
              "Keep the name, or add \"aliases\": [\"%s\"].".formatted(written), "Keep the name.");
      add("NAME_MISMATCH", pair.path(), problem, remedy);
    } else {
      add("TYPE_MISMATCH", pair.path(), problem, "Keep the type, and add a field for the new one.");
    }
  }

  private void compareFields(Pair pair) {
    for (Field field : pair.reader().getFields()) {
      steps.take(1L + field.aliases().size());
      String path = SchemaLimits.path(pair.path(), ".", field.name());
      Optional<Field> written =
          Stream.concat(Stream.of(field.name()), field.aliases().stream())
              .map(pair.writer()::getField)
              .filter(Objects::nonNull)
              .findFirst();
      if (written.isPresent()) {
        schedule(field.schema(), written.get().schema(), path);
      } else if (!field.hasDefaultValue()) {
        add(
            "READER_FIELD_MISSING_DEFAULT_VALUE",
            path,
            "%s does not write this field, and %s has no default for it"
                .formatted(direction.writer(), direction.reader()),
            direction.choose(
                "Give the field a default, or an alias if it was renamed.",
                "Keep the field: only one with a default can be removed."));
      }
    }
  }

  private void compareSymbols(Pair pair) {
    Schema reader = pair.reader();
    steps.take(pair.writer().getEnumSymbols().size());
    List<String> missing =
        pair.writer().getEnumSymbols().stream().filter(it -> !reader.hasEnumSymbol(it)).toList();
    if (!missing.isEmpty() && reader.getEnumDefault() == null) {
      add(
          "MISSING_ENUM_SYMBOLS",
          pair.path(),
          "%s lacks the symbols %s".formatted(direction.reader(), String.join(", ", missing)),
          direction.choose(
              "Keep the symbols, or give the enum a default.",
              "First register a version in which the enum has a default."));
    }
  }

  private void compareSizes(Pair pair) {
    int read = pair.reader().getFixedSize();
    int written = pair.writer().getFixedSize();
    if (read != written) {
      add(
          "FIXED_SIZE_MISMATCH",
          pair.path(),
          "%s writes %s bytes, but %s reads %s"
              .formatted(direction.writer(), written, direction.reader(), read),
          "Keep the size, and add a field for the new one.");
    }
  }

  private void add(String rule, String path, String problem, String remedy) {
    if (problems.size() < Incompatibility.MAX_COUNT) {
      problems.add(new Incompatibility(rule, path.isEmpty() ? "the top" : path, problem, remedy));
    }
  }
}
