package io.barnabas.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares messages by the numbers of their fields, also in imports. For one use. */
final class ProtoComparison {
  /**
   * The limit on a comparison's work, counted in messages and their fields. A message is compared
   * more than once only if messages of the same name in several packages take its place.
   */
  private static final int MAX_STEPS = 5 * ProtoSource.MAX_DECLARATIONS;

  private static final int STEPS_PER_MESSAGE = 4;

  private record Pair(Descriptor reader, Descriptor writer) {}

  private final Direction direction;
  private final Deque<Pair> due = new ArrayDeque<>();
  private final Set<Pair> seen = new HashSet<>();
  private final Steps steps = new Steps(MAX_STEPS);
  private final List<Incompatibility> problems = new ArrayList<>();

  private ProtoComparison(Direction direction) {
    this.direction = direction;
  }

  static List<Incompatibility> findIncompatibilities(
      FileDescriptor reader, FileDescriptor writer, Direction direction) {
    ProtoComparison comparison = new ProtoComparison(direction);
    try {
      comparison.compare(reader, writer);
    } catch (Steps.ExhaustedException e) {
      return Incompatibility.tooComplex();
    }
    return List.copyOf(comparison.problems);
  }

  private void compare(FileDescriptor reader, FileDescriptor writer) {
    if (!reader.getPackage().equals(writer.getPackage())) {
      addProblem(
          "PACKAGE_CHANGED",
          "the top",
          describeDifference(
              "'" + reader.getPackage() + "'", "the package '" + writer.getPackage() + "'"),
          "Keep the package, or use a new subject.");
      return;
    }
    Map<String, Descriptor> readable = new HashMap<>();
    MessageIndexes.withNested(reader.getMessageTypes())
        .forEach(type -> readable.put(type.getFullName(), type));
    for (Descriptor written : MessageIndexes.withNested(writer.getMessageTypes()).toList()) {
      Descriptor read = readable.get(written.getFullName());
      if (read != null) {
        schedule(read, written);
      } else {
        addProblem(
            "MESSAGE_REMOVED",
            written.getFullName(),
            "%s may write this message, which %s lacks"
                .formatted(direction.writer(), direction.reader()),
            direction.choose(
                "Keep the message.", "Declare the message in another file, and import that."));
      }
    }
    while (!due.isEmpty()) {
      compare(due.remove());
    }
  }

  private void schedule(Descriptor reader, Descriptor writer) {
    Pair pair = new Pair(reader, writer);
    if (seen.add(pair)) {
      steps.consume(
          STEPS_PER_MESSAGE + Math.max(reader.getFields().size(), writer.getFields().size()));
      due.add(pair);
    }
  }

  private void compare(Pair pair) {
    for (FieldDescriptor read : pair.reader().getFields()) {
      FieldDescriptor written = pair.writer().findFieldByNumber(read.getNumber());
      if (written != null) {
        compareTypes(read, written, read.getFullName());
      }
      if (read.isRequired() && (written == null || !written.isRequired())) {
        refuseRequired("REQUIRED_FIELD_ADDED", read, direction.reader(), direction.writer());
      }
    }
    for (FieldDescriptor written : pair.writer().getFields()) {
      if (written.isRequired() && pair.reader().findFieldByNumber(written.getNumber()) == null) {
        refuseRequired("REQUIRED_FIELD_REMOVED", written, direction.writer(), direction.reader());
      }
    }
    Set<String> readOneofs = oneofNames(pair.reader());
    for (OneofDescriptor written : pair.writer().getRealOneofs()) {
      findRemovedFields(written, readOneofs.contains(written.getName()), pair.reader());
    }
    Set<String> writtenOneofs = oneofNames(pair.writer());
    for (OneofDescriptor read : pair.reader().getRealOneofs()) {
      findMergedFields(read, writtenOneofs.contains(read.getName()), pair.writer());
    }
  }

  private static Set<String> oneofNames(Descriptor message) {
    return message.getRealOneofs().stream()
        .map(OneofDescriptor::getName)
        .collect(Collectors.toSet());
  }

  private void refuseRequired(String rule, FieldDescriptor field, String has, String lacks) {
    addProblem(
        rule,
        field.getFullName(),
        "%s requires this field, and %s does not".formatted(has, lacks),
        "Keep the required fields as they are, and make new fields optional.");
  }

  private void compareTypes(FieldDescriptor read, FieldDescriptor written, String path) {
    String problem =
        describeDifference(describe(read), describe(written) + " as field " + read.getNumber());
    String remedy = "Keep the field as it was, and add one with a new number.";
    if (ProtoValues.isMap(read) && ProtoValues.isMap(written)) {
      compareTypes(ProtoValues.key(read), ProtoValues.key(written), path + ".key");
      compareTypes(ProtoValues.value(read), ProtoValues.value(written), path + ".value");
    } else if (isMessage(read) != isMessage(written)) {
      addProblem("FIELD_KIND_CHANGED", path, problem, remedy);
    } else if (!encoding(read).equals(encoding(written))) {
      String rule = isMessage(read) ? "FIELD_NAMED_TYPE_CHANGED" : "FIELD_SCALAR_KIND_CHANGED";
      addProblem(rule, path, problem, remedy);
    } else if (isMessage(read)) {
      schedule(read.getMessageType(), written.getMessageType());
    } else if (read.isPackable() != written.isPackable()) {
      addProblem("FIELD_NUMERIC_LABEL_CHANGED", path, problem, remedy);
    }
  }

  private static boolean isMessage(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
  }

  /**
   * Returns a name for a field's wire encoding. Types with the same name can read each other's
   * values.
   */
  private static String encoding(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
      case SINT32, SINT64 -> "zigzag";
      case FIXED32, SFIXED32 -> "fixed32";
      case FIXED64, SFIXED64 -> "fixed64";
      case STRING, BYTES -> "bytes";
      case FLOAT, DOUBLE -> field.getType().name();
      case MESSAGE, GROUP -> withoutPackage(field.getMessageType());
    };
  }

  /**
   * Returns a message's name without its package. An imported message may move to another package,
   * since no record contains the package's name.
   */
  private static String withoutPackage(Descriptor message) {
    String scope = message.getFile().getPackage();
    return message.getFullName().substring(scope.isEmpty() ? 0 : scope.length() + 1);
  }

  private static String describe(FieldDescriptor field) {
    return (field.isRepeated() ? "repeated " : "")
        + switch (field.getJavaType()) {
          case MESSAGE -> field.getMessageType().getFullName();
          case ENUM -> field.getEnumType().getFullName();
          default -> ProtoNames.scalarTypeName(field.getType().toProto());
        };
  }

  /**
   * Reports fields of a writer's oneof that the reader lacks. A oneof may be removed as a whole,
   * and a field may leave it. But if only some of its fields are removed, a reader cannot tell a
   * record that has one of them from a record that has none.
   */
  private void findRemovedFields(OneofDescriptor written, boolean hasNamesake, Descriptor reader) {
    List<FieldDescriptor> removed =
        written.getFields().stream()
            .filter(field -> reader.findFieldByNumber(field.getNumber()) == null)
            .toList();
    if (hasNamesake || removed.size() < written.getFieldCount()) {
      for (FieldDescriptor field : removed) {
        addProblem(
            "ONEOF_FIELD_REMOVED",
            field.getFullName(),
            "%s lacks this field of the oneof %s, and would find the oneof unset"
                .formatted(direction.reader(), written.getName()),
            direction.choose("Keep the field in the oneof.", "Add the field outside the oneof."));
      }
    }
  }

  private void findMergedFields(OneofDescriptor read, boolean hasNamesake, Descriptor writer) {
    // The writer may set one field of each oneof, and each field outside of one.
    long settable =
        read.getFields().stream()
            .map(field -> writer.findFieldByNumber(field.getNumber()))
            .filter(Objects::nonNull)
            .map(it -> Objects.<Object>requireNonNullElse(it.getRealContainingOneof(), it))
            .distinct()
            .count();
    if (settable > 1) {
      addProblem(
          hasNamesake ? "FIELD_MOVED_TO_EXISTING_ONEOF" : "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
          read.getFullName(),
          "%s may set several fields of which %s keeps one"
              .formatted(direction.writer(), direction.reader()),
          "Move no fields into or out of a oneof: add fields with new numbers.");
    }
  }

  private String describeDifference(String read, String written) {
    return "%s has %s, but %s has %s"
        .formatted(direction.writer(), written, direction.reader(), read);
  }

  private void addProblem(String rule, String path, String problem, String remedy) {
    if (problems.size() < Incompatibility.MAX_COUNT) {
      problems.add(new Incompatibility(rule, path, problem, remedy));
    }
  }
}
