package io.barnabas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.SchemaLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Converts options between their text and their fields in a descriptor. An option that no import
 * declares stays text, as other registries accept it.
 */
final class ProtoOptions {
  private static final int UNINTERPRETED = 999;

  private final ExtensionRegistry extensions;

  /** Creates a converter that knows the custom options in the given extension registry. */
  ProtoOptions(ExtensionRegistry extensions) {
    this.extensions = extensions;
  }

  static FieldDescriptor fieldOf(MessageOrBuilder declaration) {
    return declaration.getDescriptorForType().findFieldByName("options");
  }

  static FieldDescriptor uninterpretedField(MessageOrBuilder options) {
    return options.getDescriptorForType().findFieldByNumber(UNINTERPRETED);
  }

  private static List<UninterpretedOption> uninterpreted(Message options) {
    return ((List<?>) options.getField(uninterpretedField(options)))
        .stream().map(UninterpretedOption.class::cast).toList();
  }

  /** Items on indented lines between brackets. */
  static String bracketed(String open, List<String> items, String close) {
    return items.isEmpty()
        ? open + close
        : open + "\n  " + String.join(",\n", items).replace("\n", "\n  ") + "\n" + close;
  }

  /**
   * Moves a declaration's options from text into their fields.
   *
   * @param scope in which the names of custom options are looked up
   */
  void interpret(Message.Builder declaration, String scope) {
    FieldDescriptor field = fieldOf(declaration);
    if (!declaration.hasField(field)) {
      return;
    }
    Message written = (Message) declaration.getField(field);
    Message.Builder options = written.toBuilder().clearField(uninterpretedField(written));
    for (UninterpretedOption option : uninterpreted(written)) {
      try {
        Message.Builder one = DynamicMessage.newBuilder(written.getDescriptorForType());
        TextFormat.merge(asTextFormat(option, scope), extensions, one);
        options.mergeFrom(one.buildPartial().toByteString());
      } catch (TextFormat.ParseException | InvalidProtocolBufferException e) {
        options.addRepeatedField(uninterpretedField(written), option);
      }
    }
    declaration.setField(field, options.buildPartial());
  }

  private String asTextFormat(UninterpretedOption option, String scope) {
    List<String> names = new ArrayList<>();
    for (UninterpretedOption.NamePart part : option.getNameList()) {
      if (part.getIsExtension()) {
        names.add("[" + extension(part.getNamePart(), scope) + "]");
      } else {
        names.addAll(List.of(part.getNamePart().split("\\.", SchemaLimits.MAX_DEPTH)));
      }
    }
    return String.join(" { ", names)
        + ": "
        + option.getAggregateValue()
        + " }".repeat(Math.max(0, names.size() - 1));
  }

  /** The full name of an extension, which is searched from the innermost scope outward. */
  private String extension(String name, String scope) {
    if (name.startsWith(".")) {
      return name.substring(1);
    }
    for (int end = scope.length(); end > 0; end = scope.lastIndexOf('.', end - 1)) {
      String candidate = scope.substring(0, end) + "." + name;
      if (extensions.findImmutableExtensionByName(candidate) != null) {
        return candidate;
      }
    }
    return name;
  }

  /** Returns each option in an options message as the text {@code name = value}. */
  List<String> texts(Message options) {
    List<String> texts = new ArrayList<>();
    if (options.getSerializedSize() == 0) {
      return texts;
    }
    for (Map.Entry<FieldDescriptor, Object> set : withExtensions(options).entrySet()) {
      FieldDescriptor field = set.getKey();
      if (field.getNumber() != UNINTERPRETED) {
        String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
        List<?> values = field.isRepeated() ? (List<?>) set.getValue() : List.of(set.getValue());
        values.forEach(value -> texts.add(name + " = " + text(field, value)));
      }
    }
    for (UninterpretedOption option : uninterpreted(options)) {
      String name =
          option.getNameList().stream()
              .map(it -> it.getIsExtension() ? "(" + it.getNamePart() + ")" : it.getNamePart())
              .collect(Collectors.joining("."));
      texts.add(name + " = " + option.getAggregateValue());
    }
    return texts;
  }

  private Map<FieldDescriptor, Object> withExtensions(Message options) {
    try {
      return DynamicMessage.newBuilder(options.getDescriptorForType())
          .mergeFrom(options.toByteString(), extensions)
          .buildPartial()
          .getAllFields();
    } catch (InvalidProtocolBufferException e) {
      throw new InvalidSchemaException("An option of the Protobuf schema is invalid", e);
    }
  }

  private static String text(FieldDescriptor of, Object value) {
    boolean isUnsigned =
        switch (of.getType()) {
          case UINT32, UINT64, FIXED32, FIXED64 -> true;
          default -> false;
        };
    return switch (value) {
      case Integer number when isUnsigned -> Integer.toUnsignedString(number);
      case Long number when isUnsigned -> Long.toUnsignedString(number);
      case Number number -> number.toString().replace("Infinity", "inf").replace("NaN", "nan");
      case String text -> ProtoNames.quoted(text);
      case ByteString bytes -> "\"" + TextFormat.escapeBytes(bytes) + "\"";
      case EnumValueDescriptor constant -> constant.getName();
      case Message message -> {
        List<String> fields = new ArrayList<>();
        message.getAllFields().forEach((field, set) -> fields.add(fieldText(field, set)));
        yield bracketed("{", fields, "}");
      }
      case List<?> list -> bracketed("[", list.stream().map(it -> text(of, it)).toList(), "]");
      default -> value.toString();
    };
  }

  private static String fieldText(FieldDescriptor field, Object value) {
    return (field.isExtension() ? "[" + field.getFullName() + "]" : field.getName())
        + ": "
        + text(field, value);
  }

  /** A descriptor without the options that stayed text, which clients' libraries refuse. */
  static Message withoutUninterpretedOptions(Message descriptor) {
    Message.Builder copy = descriptor.toBuilder();
    descriptor
        .getAllFields()
        .forEach((field, value) -> {
          if (field.getNumber() == UNINTERPRETED) {
            copy.clearField(field);
          } else if (value instanceof Message part) {
            copy.setField(field, withoutUninterpretedOptions(part));
          } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            copy.setField(
                field,
                ((List<?>) value)
                    .stream().map(it -> withoutUninterpretedOptions((Message) it)).toList());
          }
        });
    return copy.buildPartial();
  }
}
