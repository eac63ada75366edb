package io.barnabas.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.formats.schema.Steps;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.apache.avro.util.internal.Accessor;

/**
 * A breach of Avro's specification that registries have accepted, so that stored schemas have it. A
 * flaw that a schema's next version repeats is equal to the earlier one.
 */
sealed interface AvroFlaw {
  /** Says what is wrong, as a sentence for the schema's author. */
  String sentence();

  /** An invalid name of a type, a field or a symbol, or an invalid part of a namespace. */
  record InvalidName(String name) implements AvroFlaw {
    @Override
    public String sentence() {
      return ("The name \"%s\" is invalid: Avro allows only letters, digits and underscores, and no"
              + " digit at the start.")
          .formatted(name);
    }
  }

  record WrongDefault(String record, String field, String type, JsonNode value)
      implements AvroFlaw {
    @Override
    public String sentence() {
      return "The default of %s.%s does not fit its type %s.".formatted(record, field, type);
    }
  }

  /**
   * The flaws in the declarations of these named types.
   *
   * @param steps bounds the check of the defaults
   */
  static Stream<AvroFlaw> findIn(List<Schema> types, Steps steps) {
    AvroDefaults defaults = AvroDefaults.acceptingValid((_, field) -> field.name(), steps);
    return Stream.concat(
        types.stream()
            .flatMap(AvroFlaw::names)
            .filter(name -> !NameValidator.UTF_VALIDATOR.validate(name).isOK())
            .map(InvalidName::new),
        types.stream()
            .flatMap(type ->
                AvroTypes.fields(type).stream()
                    .filter(defaults::hasWrongDefault)
                    .map(it -> of(type, it))));
  }

  private static AvroFlaw of(Schema record, Field field) {
    return new WrongDefault(
        record.getFullName(),
        field.name(),
        field.schema().isUnion() ? "union" : field.schema().getFullName(),
        Accessor.defaultValue(field));
  }

  /**
   * Returns the names in a type's declaration that must be valid. The namespace of an alias is left
   * out, so that a type can move out of an invalid namespace.
   */
  private static Stream<String> names(Schema type) {
    Stream<String> members =
        switch (type.getType()) {
          case RECORD -> type.getFields().stream().map(Field::name);
          // The parser reads a symbol that is no string as null.
          case ENUM -> type.getEnumSymbols().stream().map(it -> Objects.toString(it, ""));
          default -> Stream.empty();
        };
    return Stream.of(
            Stream.of(type.getFullName().split("\\.", -1)),
            type.getAliases().stream().map(AvroTypes::withoutNamespace),
            members)
        .flatMap(each -> each);
  }
}
