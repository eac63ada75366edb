package io.barnabas.formats.avro;

import static io.barnabas.formats.avro.AvroTypes.isNamed;

import io.barnabas.formats.avro.JavaResolution.Member;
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

/**
 * The rules of schema resolution in Avro's specification. Two schemas are compatible only if Apache
 * Avro's reader for Java resolves them in the same way, and each value keeps its meaning. For one
 * use.
 */
final class AvroComparison {
  private static final int MAX_STEPS = 2_000_000;

  /** For each of a reader's types, the other writer's types that can be promoted to it. */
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
  private final JavaResolution java;
  private final Deque<Pair> due = new ArrayDeque<>();
  private final Set<List<String>> comparedNames = new HashSet<>();
  private final List<Incompatibility> problems = new ArrayList<>();

  private AvroComparison(Schema reader, Direction direction, long characters) {
    heapBytes = new Steps(SchemaLimits.maxCachedBytes(characters));
    java = new JavaResolution(reader, steps, heapBytes);
    this.direction = direction;
  }

  static List<Incompatibility> findIncompatibilities(
      Schema reader, Schema writer, Direction direction, long characters) {
    try {
      AvroComparison comparison = new AvroComparison(reader, direction, characters);
      comparison.checkRenaming(writer);
      comparison.schedule(reader, writer, isNamed(reader) ? reader.getName() : "");
      while (!comparison.due.isEmpty()) {
        comparison.compare(comparison.due.remove());
      }
      return List.copyOf(comparison.problems);
    } catch (Steps.ExhaustedException e) {
      return Incompatibility.tooComplex();
    }
  }

  /**
   * Reports aliases of the reader that are ambiguous or make Avro's Java reader fail. All of the
   * writer's types are checked, because aliases also apply to those that the reader skips.
   */
  private void checkRenaming(Schema writer) {
    List<Schema> types = AvroTypes.innermostFirst(writer);
    for (Schema type : types) {
      java.ambiguousName(type)
          .ifPresent(name ->
              addProblem(
                  "AMBIGUOUS_ALIAS",
                  isNamed(type) ? type.getName() : name,
                  "the aliases in %s leave open which part of %s is read as %s"
                      .formatted(direction.reader(), direction.writer(), name),
                  "Use a name either for a field or a type, or as an alias, but not for both."));
    }
    for (Member member : java.defaultsThatFailRenaming(types)) {
      addProblem(
          "INVALID_DEFAULT_VALUE",
          path(member),
          "Avro's reader for Java refuses this default when it applies the aliases in %s to %s"
              .formatted(direction.reader(), direction.writer()),
          direction.choose(
              "Leave the aliases out, and rename nothing.", "Correct the default, or remove it."));
    }
  }

  private static String path(Member member) {
    return SchemaLimits.path(member.record().getName(), ".", member.field().name());
  }

  private void schedule(Schema reader, Schema writer, String path) {
    steps.consume(10);
    due.add(new Pair(reader, writer, path));
    heapBytes.consume(due.getLast().heapBytes());
  }

  private void compare(Pair pair) {
    heapBytes.consume(-pair.heapBytes());
    Schema reader = pair.reader();
    Schema writer = pair.writer();
    if (reader.isUnion()) {
      compareBranches(pair);
    } else if (writer.isUnion()) {
      compareWithoutUnion(pair);
    } else if (!matches(reader, writer)) {
      refuseType(pair);
    } else if (isNamed(reader) && !java.namesMatch(reader, writer)) {
      refuseName(writer, pair.path());
    } else if (!AvroLogicalTypes.keepsMeaning(reader, writer)) {
      refuseLogicalType(pair);
    } else if (!isNamed(reader)
        || comparedNames.add(List.of(reader.getFullName(), writer.getFullName()))) {
      heapBytes.consume(isNamed(reader) ? ENTRY_BYTES : 0);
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

  /**
   * Returns whether a reader's type matches a writer's by kind, promotion, name or alias, without
   * comparing what they contain.
   */
  private boolean matches(Schema reader, Schema writer) {
    steps.consume(1);
    if (reader.getType() != writer.getType()) {
      return PROMOTIONS.getOrDefault(reader.getType(), Set.of()).contains(writer.getType());
    }
    if (!isNamed(reader) || reader.getName().equals(writer.getName())) {
      return true;
    }
    Set<String> aliases = reader.getAliases();
    steps.consume(aliases.size());
    return aliases.contains(writer.getFullName());
  }

  private void compareWithoutUnion(Pair pair) {
    pair.writer().getTypes().forEach(branch -> schedule(pair.reader(), branch, pair.path()));
    // Even if all branches match, the reader for Java fails, because it converts the value twice.
    if (pair.reader().getLogicalType() != null
        && pair.writer().getTypes().stream().allMatch(it -> matches(pair.reader(), it))) {
      addProblem(
          "LOGICAL_TYPE_MISMATCH",
          pair.path(),
          "%s writes a union, which Avro's reader for Java cannot read as %s"
              .formatted(direction.writer(), AvroLogicalTypes.describe(pair.reader())),
          direction.choose("Keep the union.", "Do not put the type into a union."));
    }
  }

  private void compareBranches(Pair pair) {
    Schema union = pair.reader();
    List<Schema> types =
        pair.writer().isUnion() ? pair.writer().getTypes() : List.of(pair.writer());
    boolean isByPosition = pair.writer().isUnion() && java.readsByPosition(union, pair.writer());
    for (int i = 0; i < types.size(); i++) {
      Schema written = types.get(i);
      Optional<Schema> branch = matchingBranch(union, written);
      if (branch.isEmpty()) {
        refuseBranch(written, pair.path());
      } else if (isNamed(written)
          && !AvroTypes.isSame(
              branch.get(),
              isByPosition ? Optional.of(union.getTypes().get(i)) : java.branch(union, written))) {
        refuseName(written, pair.path());
      } else {
        schedule(branch.get(), written, pair.path());
      }
      if (!isByPosition) {
        java.defaultThatFailsSearch(union, written).ifPresent(it -> refuseDefault(path(it)));
      }
    }
  }

  private Optional<Schema> matchingBranch(Schema union, Schema written) {
    return Optional.ofNullable(union.getIndexNamed(written.getFullName()))
        .map(union.getTypes()::get)
        .filter(it -> matches(it, written))
        .or(() -> union.getTypes().stream().filter(it -> matches(it, written)).findFirst());
  }

  private void refuseBranch(Schema written, String path) {
    String type = written.getFullName();
    addProblem(
        "MISSING_UNION_BRANCH",
        path,
        "%s writes %s, which the union in %s lacks"
            .formatted(direction.writer(), type, direction.reader()),
        direction.choose(
            "Keep %s in the union.".formatted(type), "Put the new type into a new field."));
  }

  /**
   * Reports a named type that matches according to the specification, but that Avro's Java reader
   * may not match.
   */
  private void refuseName(Schema written, String path) {
    String type = written.getFullName();
    addProblem(
        "NAME_MISMATCH",
        path,
        "%s writes %s, which Avro's reader for Java may not match with the right type in %s"
            .formatted(direction.writer(), type, direction.reader()),
        direction.choose(
            "Give exactly one type the name or the alias %s.".formatted(type),
            "Keep the type's name and namespace."));
  }

  private void refuseLogicalType(Pair pair) {
    addProblem(
        "LOGICAL_TYPE_MISMATCH",
        pair.path(),
        "%s writes %s, whose values may change or be invalid when %s reads them as %s"
            .formatted(
                direction.writer(),
                AvroLogicalTypes.describe(pair.writer()),
                direction.reader(),
                AvroLogicalTypes.describe(pair.reader())),
        "Keep the logical type, and add a field for the new one.");
  }

  private void refuseDefault(String path) {
    addProblem(
        "INVALID_DEFAULT_VALUE",
        path,
        "%s needs this field's default to read %s, but the default does not fit the field's type"
            .formatted(direction.reader(), direction.writer()),
        direction.choose(
            "Correct the default. If the type is a union, put the default's type first.",
            "First register a version that corrects the default."));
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
      addProblem("NAME_MISMATCH", pair.path(), problem, remedy);
    } else {
      addProblem(
          "TYPE_MISMATCH", pair.path(), problem, "Keep the type, and add a field for the new one.");
    }
  }

  private void compareFields(Pair pair) {
    Map<String, Field> sourcesInJava = java.writerFieldsByTargetName(pair.writer());
    for (Field field : pair.reader().getFields()) {
      steps.consume(1L + field.aliases().size());
      String path = SchemaLimits.path(pair.path(), ".", field.name());
      Optional<Field> written =
          Stream.concat(Stream.of(field.name()), field.aliases().stream())
              .map(pair.writer()::getField)
              .filter(Objects::nonNull)
              .findFirst();
      Optional<Field> writtenInJava = Optional.ofNullable(sourcesInJava.get(field.name()));
      if (!written.map(Field::name).equals(writtenInJava.map(Field::name))) {
        addProblem(
            "AMBIGUOUS_ALIAS",
            path,
            "Avro's readers do not agree on which field of %s this field is"
                .formatted(direction.writer()),
            "Use no field's name as an alias. If the record has a new namespace, give it its old"
                + " full name as an alias.");
      } else if (written.isPresent()) {
        schedule(field.schema(), written.get().schema(), path);
      } else if (java.hasUnreadableDefault(field)) {
        refuseDefault(path);
      } else if (!field.hasDefaultValue()) {
        addProblem(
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
    steps.consume(pair.writer().getEnumSymbols().size());
    List<String> missing =
        pair.writer().getEnumSymbols().stream().filter(it -> !reader.hasEnumSymbol(it)).toList();
    if (!missing.isEmpty() && reader.getEnumDefault() == null) {
      addProblem(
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
      addProblem(
          "FIXED_SIZE_MISMATCH",
          pair.path(),
          "%s writes %s bytes, but %s reads %s"
              .formatted(direction.writer(), written, direction.reader(), read),
          "Keep the size, and add a field for the new one.");
    }
  }

  private void addProblem(String rule, String path, String problem, String remedy) {
    if (problems.size() < Incompatibility.MAX_COUNT) {
      problems.add(new Incompatibility(rule, path.isEmpty() ? "the top" : path, problem, remedy));
    }
  }
}
