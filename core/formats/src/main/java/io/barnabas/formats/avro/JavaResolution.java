package io.barnabas.formats.avro;

import static io.barnabas.formats.avro.AvroTypes.fields;

import io.barnabas.formats.schema.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;

/**
 * Predicts how Apache Avro's reader for Java resolves a writer's schema, where that differs from
 * the specification. It first renames all types and fields of the writer that one of the reader's
 * aliases names, and it has its own way to choose a union's branch. The library cannot be asked,
 * because it does not bound this work. For one comparison.
 */
final class JavaResolution {
  private static final int PAIR_BYTES = 80;

  private record Pair(Schema reader, Schema writer) {}

  /** A field with the record that declares it. */
  record Member(Schema record, Field field) {}

  private final Steps steps;
  private final Steps heapBytes;
  private final AvroDefaults defaults;
  private final boolean hasUnreadableDefault;

  /**
   * Maps each alias to the full name of the reader's type that has it. If several have it, the last
   * one used counts.
   */
  private final Map<String, String> typeByAlias = new HashMap<>();

  /**
   * Maps the full name of each of the reader's records to its fields' aliases, each with the name
   * of the field that has it.
   */
  private final Map<String, Map<String, String>> fieldByAlias = new HashMap<>();

  private final Set<List<String>> triedRecords = new HashSet<>();

  JavaResolution(Schema reader, Steps steps, Steps heapBytes) {
    this.steps = steps;
    this.heapBytes = heapBytes;
    defaults = AvroDefaults.acceptingReadable(steps);
    List<Schema> named = AvroTypes.byLastUse(reader).stream().filter(AvroTypes::isNamed).toList();
    for (Schema type : named) {
      for (String alias : type.getAliases()) {
        // An alias without a namespace begins with a dot.
        typeByAlias.put(alias.startsWith(".") ? alias.substring(1) : alias, type.getFullName());
      }
      for (Field field : fields(type)) {
        for (String alias : field.aliases()) {
          fieldByAlias
              .computeIfAbsent(type.getFullName(), _ -> new HashMap<>())
              .put(alias, field.name());
        }
      }
    }
    hasUnreadableDefault =
        named.stream().flatMap(type -> fields(type).stream()).anyMatch(defaults::hasWrongDefault);
  }

  boolean hasUnreadableDefault(Field field) {
    return defaults.hasWrongDefault(field);
  }

  private String renamed(String fullName) {
    return typeByAlias.getOrDefault(fullName, fullName);
  }

  private String renamed(Schema written) {
    return AvroTypes.isNamed(written) ? renamed(written.getFullName()) : written.getFullName();
  }

  private String renamed(Schema record, String field) {
    return fieldByAlias.getOrDefault(renamed(record), Map.of()).getOrDefault(field, field);
  }

  /**
   * The new name of a type or a field of the writer that renaming makes ambiguous: either another
   * one gets the same name, or the new name is itself an alias, and the reader renames twice.
   */
  Optional<String> ambiguousName(Schema written) {
    Set<String> taken = new HashSet<>();
    if (written.isUnion()) {
      return written.getTypes().stream().map(this::renamed).filter(it -> !taken.add(it)).findAny();
    } else if (AvroTypes.isNamed(written) && !renamed(renamed(written)).equals(renamed(written))) {
      return Optional.of(renamed(written));
    }
    return fields(written).stream()
        .map(field -> renamed(written, field.name()))
        .filter(name -> !taken.add(name) || !renamed(written, name).equals(name))
        .findFirst();
  }

  /**
   * The writer's fields on whose defaults renaming fails. If the reader has any alias, the library
   * copies the writer's records, and validates their defaults again. It does not rename the keys in
   * a default, and cannot validate the value of a record that it has not finished copying.
   *
   * @param written the writer's types, innermost first
   */
  List<Member> defaultsThatFailRenaming(List<Schema> written) {
    if (typeByAlias.isEmpty() && fieldByAlias.isEmpty()) {
      return List.of();
    }
    Set<String> copied = new HashSet<>();
    Set<String> uncopiedInDefault = new HashSet<>();
    AvroDefaults valid =
        AvroDefaults.acceptingValid(
            (type, field) -> {
              if (!copied.contains(type.getFullName())) {
                uncopiedInDefault.add(type.getFullName());
              }
              return renamed(type, field.name());
            },
            steps);
    List<Member> failing = new ArrayList<>();
    for (Schema type : written) {
      for (Field field : fields(type)) {
        uncopiedInDefault.clear();
        if (valid.hasWrongDefault(field) || !uncopiedInDefault.isEmpty()) {
          failing.add(new Member(type, field));
        }
      }
      copied.add(type.getFullName());
    }
    return List.copyOf(failing);
  }

  /**
   * Returns whether Avro's Java reader accepts the names of two types of the same kind as matching.
   * It does not compare the names of records.
   */
  boolean namesMatch(Schema reader, Schema writer) {
    return reader.getType() == Schema.Type.RECORD || hasNameOf(reader, writer);
  }

  private boolean hasNameOf(Schema reader, Schema writer) {
    return reader.getType() == writer.getType()
        && reader.getName().equals(AvroTypes.withoutNamespace(renamed(writer)));
  }

  /** The fields of a writer's record, by the name of the field that they are read into. */
  Map<String, Field> writerFieldsByTargetName(Schema written) {
    steps.consume(written.getFields().size() / 4);
    Map<String, Field> sources = new HashMap<>();
    written.getFields().forEach(field -> sources.put(renamed(written, field.name()), field));
    return sources;
  }

  /**
   * The branch that a named type is read as, unless the unions are {@link #readsByPosition read by
   * position}. Only a record can be read by a branch with another full name. Empty also if the
   * choice depends on the fields of several records.
   */
  Optional<Schema> branch(Schema union, Schema written) {
    Optional<Schema> namesake = branchWithSameName(union, written);
    if (namesake.isPresent() || written.getType() != Schema.Type.RECORD) {
      return namesake;
    }
    List<Schema> records = records(union);
    List<Schema> candidates =
        records.size() == 1
            ? records
            : records.stream().filter(it -> hasNameOf(it, written)).toList();
    return candidates.size() == 1 ? Optional.of(candidates.getFirst()) : Optional.empty();
  }

  private Optional<Schema> branchWithSameName(Schema union, Schema written) {
    return Optional.ofNullable(union.getIndexNamed(renamed(written)))
        .map(union.getTypes()::get)
        .filter(it -> it.getType() == written.getType());
  }

  private List<Schema> records(Schema union) {
    steps.consume(union.getTypes().size() / 8);
    return union.getTypes().stream().filter(it -> it.getType() == Schema.Type.RECORD).toList();
  }

  /**
   * Returns whether Avro's Java reader reads each branch of the writer's union as the reader's
   * branch at the same position. It does so if the unions have the same structure, apart from
   * namespaces. That is expensive to determine, so the result is also false where it makes no
   * difference.
   */
  boolean readsByPosition(Schema reader, Schema writer) {
    List<Schema> read = reader.getTypes();
    List<Schema> written = writer.getTypes();
    if (read.size() != written.size()) {
      return false;
    }
    boolean makesDifference =
        (hasUnreadableDefault && records(reader).size() > 1)
            || IntStream.range(0, read.size())
                .filter(i -> AvroTypes.isNamed(written.get(i)))
                .anyMatch(i -> !AvroTypes.isSame(read.get(i), branch(reader, written.get(i))));
    return makesDifference && haveSameStructure(reader, writer);
  }

  private boolean haveSameStructure(Schema reader, Schema writer) {
    Set<List<String>> seen = new HashSet<>();
    Deque<Pair> due = new ArrayDeque<>();
    schedule(due, reader, writer);
    while (!due.isEmpty()) {
      Pair pair = next(due);
      if (isFirstVisit(pair, seen)) {
        List<Schema> read = AvroTypes.childTypes(pair.reader());
        List<Schema> written = AvroTypes.childTypes(pair.writer());
        steps.consume(1L + read.size() + written.size());
        if (read.size() != written.size() || !haveSameMembers(pair.reader(), pair.writer())) {
          return false;
        }
        IntStream.range(0, read.size()).forEach(i -> schedule(due, read.get(i), written.get(i)));
      }
    }
    return true;
  }

  private boolean haveSameMembers(Schema reader, Schema writer) {
    return hasNameOf(reader, writer)
        && switch (reader.getType()) {
          case FIXED -> reader.getFixedSize() == writer.getFixedSize();
          case ENUM -> {
            steps.consume(reader.getEnumSymbols().size());
            yield reader.getEnumSymbols().equals(writer.getEnumSymbols());
          }
          default ->
              fields(reader).stream()
                  .allMatch(
                      it -> it.name().equals(renamed(writer, fields(writer).get(it.pos()).name())));
        };
  }

  /**
   * Returns a field whose unreadable default makes Avro's Java reader fail while it searches a
   * union for a record's branch. It tries to resolve the record against each earlier branch, which
   * builds that branch's defaults.
   */
  Optional<Member> defaultThatFailsSearch(Schema union, Schema written) {
    Deque<Pair> due = new ArrayDeque<>();
    if (hasUnreadableDefault && written.getType() == Schema.Type.RECORD) {
      Optional<Schema> namesake = branchWithSameName(union, written);
      records(union).stream()
          .takeWhile(branch -> !AvroTypes.isSame(branch, namesake))
          .forEach(branch -> schedule(due, branch, written));
    }
    while (!due.isEmpty()) {
      Pair pair = next(due);
      Schema reader = pair.reader();
      Schema writer = pair.writer();
      if (writer.isUnion()) {
        writer.getTypes().forEach(branch -> schedule(due, reader, branch));
      } else if (reader.isUnion()) {
        reader.getTypes().forEach(branch -> schedule(due, branch, writer));
      } else if (reader.getType() == writer.getType() && isFirstVisit(pair, triedRecords)) {
        Optional<Field> failing = tryParts(reader, writer, due);
        if (failing.isPresent()) {
          return failing.map(field -> new Member(reader, field));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Schedules the parts that two types of one kind share, or returns an unreadable default. The
   * reader builds no defaults after the first missing field that has none.
   */
  private Optional<Field> tryParts(Schema reader, Schema writer, Deque<Pair> due) {
    if (reader.getType() != Schema.Type.RECORD) {
      AvroTypes.childTypes(reader)
          .forEach(it -> schedule(due, it, AvroTypes.childTypes(writer).getFirst()));
      return Optional.empty();
    }
    Map<String, Field> sources = writerFieldsByTargetName(writer);
    steps.consume(reader.getFields().size());
    boolean buildsDefaults = true;
    for (Field field : reader.getFields()) {
      Field source = sources.get(field.name());
      if (source != null) {
        schedule(due, field.schema(), source.schema());
      } else if (!field.hasDefaultValue()) {
        buildsDefaults = false;
      } else if (buildsDefaults && defaults.hasWrongDefault(field)) {
        return Optional.of(field);
      }
    }
    return Optional.empty();
  }

  private void schedule(Deque<Pair> due, Schema reader, Schema writer) {
    steps.consume(1);
    heapBytes.consume(PAIR_BYTES);
    due.add(new Pair(reader, writer));
  }

  private Pair next(Deque<Pair> due) {
    heapBytes.consume(-PAIR_BYTES);
    return due.remove();
  }

  private boolean isFirstVisit(Pair pair, Set<List<String>> seen) {
    if (!AvroTypes.isNamed(pair.reader())) {
      return true;
    }
    boolean isFirst = seen.add(List.of(pair.reader().getFullName(), pair.writer().getFullName()));
    heapBytes.consume(isFirst ? PAIR_BYTES : 0);
    return isFirst;
  }
}
