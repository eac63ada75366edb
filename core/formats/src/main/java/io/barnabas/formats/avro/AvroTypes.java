package io.barnabas.formats.avro;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.apache.avro.SchemaParseException;
import org.apache.avro.util.SchemaResolver;
import org.jspecify.annotations.Nullable;

/**
 * The named types that Avro's parser has read from a schema and its references. The parser leaves a
 * placeholder where a name is used before its declaration ends, and this class replaces those in
 * linear time. The library's own context takes quadratic time, because it visits everything that
 * each named type reaches. For one schema.
 */
final class AvroTypes extends ParseContext {
  private final Map<String, Schema> byName = new LinkedHashMap<>();

  /** The records of the text that is being parsed, whose fields may have placeholders. */
  private final List<Schema> unlinked = new ArrayList<>();

  /**
   * Maps each record with placeholders to the copy that replaces it, since a field's type cannot be
   * changed.
   */
  private final IdentityHashMap<Schema, Schema> copies = new IdentityHashMap<>();

  AvroTypes() {
    super(NameValidator.NO_VALIDATION);
  }

  /** The types of all texts so far, in the order in which they were parsed. */
  List<Schema> declaredTypes() {
    return List.copyOf(byName.values());
  }

  @Override
  public @Nullable Schema getNamedSchema(String fullName) {
    return byName.get(fullName);
  }

  @Override
  public void put(Schema type) {
    Schema earlier = byName.putIfAbsent(type.getFullName(), type);
    if (earlier != null && !type.equals(earlier)) {
      throw new SchemaParseException(type.getFullName() + " has two different declarations");
    }
    if (type.getType() == Schema.Type.RECORD) {
      unlinked.add(type);
    }
  }

  /**
   * Replaces the placeholders in the types just parsed, and returns the linked root type. Avro's
   * parser calls this at the end of each text.
   */
  @Override
  public Schema resolve(Schema root) {
    for (Schema type : unlinked) {
      copies.put(
          type,
          Schema.createRecord(type.getName(), type.getDoc(), type.getNamespace(), type.isError()));
      byName.computeIfPresent(type.getFullName(), (_, first) -> copies.getOrDefault(first, first));
    }
    for (Schema type : unlinked) {
      withPropertiesOf(type, withPlaceholdersResolved(type))
          .setFields(
              type.getFields().stream()
                  .map(it -> new Field(it, withPlaceholdersResolved(it.schema())))
                  .toList());
    }
    Schema result = withPlaceholdersResolved(root);
    unlinked.clear();
    copies.clear();
    return isNamed(result) ? byName.getOrDefault(result.getFullName(), result) : result;
  }

  private Schema withPlaceholdersResolved(Schema type) {
    return switch (type.getType()) {
      case RECORD ->
          SchemaResolver.isUnresolvedSchema(type)
              ? named(SchemaResolver.getUnresolvedSchemaName(type))
              : copies.getOrDefault(type, type);
      case ARRAY ->
          withPropertiesOf(
              type, Schema.createArray(withPlaceholdersResolved(type.getElementType())));
      case MAP ->
          withPropertiesOf(type, Schema.createMap(withPlaceholdersResolved(type.getValueType())));
      case UNION ->
          Schema.createUnion(type.getTypes().stream().map(this::withPlaceholdersResolved).toList());
      default -> type;
    };
  }

  private Schema named(String fullName) {
    Schema type = byName.get(fullName);
    if (type == null) {
      throw new SchemaParseException(
          "neither it nor one of its references declares the type " + fullName);
    }
    return type;
  }

  /**
   * Copies a type's properties to its copy and returns that. It uses Avro's own routine, whose
   * behavior shapes the canonical form.
   */
  private Schema withPropertiesOf(Schema original, Schema copy) {
    new SchemaResolver.ResolvingVisitor(this::named).copyProperties(original, copy);
    return copy;
  }

  static boolean isNamed(Schema type) {
    return type.getType() == Schema.Type.RECORD
        || type.getType() == Schema.Type.ENUM
        || type.getType() == Schema.Type.FIXED;
  }

  /**
   * Returns whether a union's branch has the same full name as the chosen branch. False if none was
   * chosen.
   */
  static boolean isSame(Schema branch, Optional<Schema> chosen) {
    return chosen.filter(it -> it.getFullName().equals(branch.getFullName())).isPresent();
  }

  static String withoutNamespace(String fullName) {
    return fullName.substring(fullName.lastIndexOf('.') + 1);
  }

  /** Returns the fields of a record type, or an empty list for any other type. */
  static List<Field> fields(Schema type) {
    return type.getType() == Schema.Type.RECORD ? type.getFields() : List.of();
  }

  /** The types of a record's fields, of a union's branches, or of a collection's elements. */
  static List<Schema> childTypes(Schema type) {
    return switch (type.getType()) {
      case RECORD -> type.getFields().stream().map(Field::schema).toList();
      case UNION -> type.getTypes();
      case ARRAY -> List.of(type.getElementType());
      case MAP -> List.of(type.getValueType());
      default -> List.of();
    };
  }

  /** Each type within a schema, once, in the order in which the schema's text last uses it. */
  static List<Schema> byLastUse(Schema root) {
    List<Schema> uses = new ArrayList<>();
    walk(root, uses::add, _ -> {});
    Set<Schema> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    return uses.reversed().stream().filter(seen::add).toList().reversed();
  }

  /** Each type within a schema, once, in the order in which their declarations end. */
  static List<Schema> innermostFirst(Schema root) {
    List<Schema> types = new ArrayList<>();
    walk(root, _ -> {}, types::add);
    return types;
  }

  /**
   * Walks a schema depth first, reporting each use of a type and the end of each declaration. It
   * uses no recursion, because a chain of named types can be thousands long.
   */
  private static void walk(Schema root, Consumer<Schema> onUse, Consumer<Schema> onEnd) {
    record Step(Schema type, boolean isEnd) {}
    Set<Schema> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Step> due = new ArrayDeque<>(List.of(new Step(root, false)));
    while (!due.isEmpty()) {
      Step step = due.pop();
      (step.isEnd() ? onEnd : onUse).accept(step.type());
      if (seen.add(step.type())) {
        due.push(new Step(step.type(), true));
        childTypes(step.type()).reversed().forEach(part -> due.push(new Step(part, false)));
      }
    }
  }
}
