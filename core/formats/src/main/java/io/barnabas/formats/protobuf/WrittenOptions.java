package io.barnabas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.squareup.wire.schema.internal.parser.OptionElement;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.SchemaLimits;
import java.util.List;
import java.util.Map;

/** Keeps options as they were written: as uninterpreted ones, with their value as text. */
final class WrittenOptions {
  private static final int MAX_OPTIONS = 500;
  private static final int MAX_NAME_PARTS = 16;

  private WrittenOptions() {}

  /** Adds options to a declaration, and returns it. */
  static <B extends Message.Builder> B add(B owner, List<OptionElement> elements) {
    if (elements.size() > MAX_OPTIONS) {
      throw new InvalidSchemaException(
          "A declaration may have at most %s options.".formatted(MAX_OPTIONS));
    }
    if (!elements.isEmpty()) {
      FieldDescriptor field = ProtoOptions.fieldOf(owner);
      Message.Builder options = owner.newBuilderForField(field);
      for (OptionElement element : elements) {
        options.addRepeatedField(ProtoOptions.uninterpretedField(options), option(element));
      }
      owner.setField(field, options.build());
    }
    return owner;
  }

  /**
   * Converts an option from Wire's parser to an uninterpreted option. Wire nests one element in
   * another for each part of the option's name.
   */
  private static UninterpretedOption option(OptionElement first) {
    UninterpretedOption.Builder option = UninterpretedOption.newBuilder();
    OptionElement part = first;
    while (option.getNameCount() < MAX_NAME_PARTS) {
      option
          .addNameBuilder()
          .setNamePart(SchemaLimits.checkName(part.getName()))
          .setIsExtension(part.isParenthesized());
      if (!(part.getValue() instanceof OptionElement inner)) {
        boolean isWord =
            part.getValue() instanceof String && part.getKind() != OptionElement.Kind.STRING;
        String value = isWord ? part.getValue().toString() : value(part.getValue());
        return option.setAggregateValue(value).build();
      }
      part = inner;
    }
    throw new InvalidSchemaException(
        "The name of an option may have at most %s parts.".formatted(MAX_NAME_PARTS));
  }

  private static String value(Object value) {
    return switch (value) {
      case String text -> ProtoNames.literal(text);
      case OptionElement.OptionPrimitive word -> word.getValue().toString();
      case List<?> list ->
          ProtoOptions.bracketed("[", list.stream().map(WrittenOptions::value).toList(), "]");
      case Map<?, ?> map ->
          ProtoOptions.bracketed(
              "{",
              map.entrySet().stream().map(it -> it.getKey() + ": " + value(it.getValue())).toList(),
              "}");
      default -> throw new InvalidSchemaException("The value of an option is malformed.");
    };
  }
}
