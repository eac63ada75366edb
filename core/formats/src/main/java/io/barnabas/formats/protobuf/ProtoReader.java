package io.barnabas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.Steps;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns text into a file descriptor whose type names and options are as they were written. */
final class ProtoReader {
  static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

  private static final int CHARACTERS_PER_DECLARATION = 100;

  private static final Map<String, FieldDescriptorProto.Type> SCALARS =
      EnumSet.complementOf(
              EnumSet.of(
                  FieldDescriptorProto.Type.TYPE_GROUP,
                  FieldDescriptorProto.Type.TYPE_MESSAGE,
                  FieldDescriptorProto.Type.TYPE_ENUM))
          .stream()
          .collect(Collectors.toUnmodifiableMap(ProtoNames::scalarTypeName, type -> type));

  /** A range of field or enum numbers, including both ends. */
  private record Range(int first, int last) {
    /**
     * Converts a value from Wire's parser, which is an integer or a Kotlin range that prints as
     * 1..5.
     */
    static Range of(Object value) {
      String[] ends = value.toString().split("\\.\\.", -1);
      return new Range(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
    }
  }

  private final boolean isProto3;
  private final Steps declarations;

  private ProtoReader(boolean isProto3, Steps declarations) {
    this.declarations = declarations;
    this.isProto3 = isProto3;
  }

  static FileDescriptorProto read(String text) {
    return read(text, new Steps(ProtoSource.MAX_DECLARATIONS));
  }

  /**
   * Parses one file.
   *
   * @throws InvalidSchemaException if it is malformed
   */
  static FileDescriptorProto read(String text, Steps declarations) {
    String source = ProtoSource.withoutComments(text, declarations);
    if (source.isBlank()) {
      throw new InvalidSchemaException("The Protobuf schema is empty.");
    }
    ProtoFileElement file;
    try {
      file = ProtoParser.Companion.parse(Location.get("schema"), source);
    } catch (RuntimeException e) {
      throw new InvalidSchemaException("The Protobuf schema is invalid", e);
    }
    try {
      return new ProtoReader(file.getSyntax() == Syntax.PROTO_3, declarations).convertFile(file);
    } catch (Steps.ExhaustedException e) {
      throw ProtoSource.tooManyParts();
    }
  }

  /**
   * Returns a declaration's full name, and charges its length to the budget of declarations,
   * because each declaration keeps that name in the heap.
   */
  private String fullName(String scope, String name) {
    String full = ProtoNames.qualifiedName(scope, name);
    declarations.consume(full.length() / CHARACTERS_PER_DECLARATION);
    return full;
  }

  private FileDescriptorProto convertFile(ProtoFileElement element) {
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    if (element.getSyntax() != null) {
      file.setSyntax(isProto3 ? "proto3" : "proto2");
    }
    if (element.getPackageName() != null) {
      file.setPackage(SchemaLimits.checkName(element.getPackageName()));
    }
    element.getImports().forEach(name -> file.addDependency(ProtoNames.text(name)));
    for (String name : element.getPublicImports()) {
      file.addPublicDependency(file.getDependencyCount()).addDependency(ProtoNames.text(name));
    }
    for (String name : element.getWeakImports()) {
      file.addWeakDependency(file.getDependencyCount()).addDependency(ProtoNames.text(name));
    }
    String scope = file.getPackage();
    for (TypeElement type : element.getTypes()) {
      if (type instanceof MessageElement message) {
        file.addMessageType(convertMessage(message, scope));
      } else {
        file.addEnumType(convertEnum((EnumElement) type, scope));
      }
    }
    file.addAllExtension(extensions(element.getExtendDeclarations(), scope));
    element.getServices().forEach(service -> file.addService(convertService(service)));
    return WrittenOptions.add(file, element.getOptions()).build();
  }

  private DescriptorProto.Builder convertMessage(MessageElement element, String outer) {
    String scope = ProtoNames.qualifiedName(outer, element.getName());
    if (!element.getGroups().isEmpty()
        || element.getOneOfs().stream().anyMatch(it -> !it.getGroups().isEmpty())) {
      throw ProtoNames.unsupportedGroupError(scope);
    }
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(element.getName());
    for (TypeElement type : element.getNestedTypes()) {
      if (type instanceof MessageElement nested) {
        message.addNestedType(convertMessage(nested, scope));
      } else {
        message.addEnumType(convertEnum((EnumElement) type, scope));
      }
    }
    addFields(message, element, scope);
    message.addAllExtension(extensions(element.getExtendDeclarations(), scope));
    for (Object value : reserved(element.getReserveds())) {
      if (value instanceof String name) {
        message.addReservedName(ProtoNames.text(name));
      } else {
        Range range = Range.of(value);
        message.addReservedRangeBuilder().setStart(range.first()).setEnd(range.last() + 1);
      }
    }
    element.getExtensions().stream()
        .flatMap(each -> each.getValues().stream().map(Range::of))
        .forEach(
            it -> message.addExtensionRangeBuilder().setStart(it.first()).setEnd(it.last() + 1));
    return WrittenOptions.add(message, element.getOptions());
  }

  private static List<Object> reserved(List<ReservedElement> elements) {
    return elements.stream().flatMap(each -> each.getValues().stream()).toList();
  }

  private void addFields(DescriptorProto.Builder message, MessageElement element, String scope) {
    for (FieldElement each : element.getFields()) {
      FieldDescriptorProto.Builder field = convertField(each, scope);
      message.addField(field.getTypeName().startsWith("map<") ? asMap(field, message) : field);
    }
    for (OneOfElement oneof : element.getOneOfs()) {
      int index = message.getOneofDeclCount();
      oneof
          .getFields()
          .forEach(each -> message.addField(convertField(each, scope).setOneofIndex(index)));
      message.addOneofDecl(
          WrittenOptions.add(
              OneofDescriptorProto.newBuilder().setName(oneof.getName()), oneof.getOptions()));
    }
    // An optional field of proto3 is the only member of a oneof, whose name must be free.
    Set<String> taken = new HashSet<>();
    message.getFieldList().forEach(each -> taken.add(each.getName()));
    message.getOneofDeclList().forEach(each -> taken.add(each.getName()));
    for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
      if (field.getProto3Optional()) {
        String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
        while (!taken.add(name)) {
          name = SchemaLimits.checkName("X" + name);
        }
        field.setOneofIndex(message.getOneofDeclCount());
        message.addOneofDeclBuilder().setName(name);
      }
    }
  }

  /**
   * Turns a field into a map field, and adds its entry type after the declared nested messages, so
   * that these keep their indexes.
   */
  private static FieldDescriptorProto.Builder asMap(
      FieldDescriptorProto.Builder field, DescriptorProto.Builder message) {
    String[] types = field.getTypeName().replaceAll("^map<|>$", "").split(", ", 2);
    if (!SCALARS.containsKey(types[0]) || Set.of("float", "double", "bytes").contains(types[0])) {
      throw new InvalidSchemaException(
          "The keys of the map %s must be integers, booleans or strings."
              .formatted(field.getName()));
    }
    DescriptorProto.Builder entry =
        message.addNestedTypeBuilder().setName(ProtoNames.mapEntryName(field.getName()));
    entry.getOptionsBuilder().setMapEntry(true);
    entry.addField(newField("key", 1, types[0])).addField(newField("value", 2, types[1]));
    return field.setLabel(Label.LABEL_REPEATED).setTypeName(entry.getName());
  }

  private static FieldDescriptorProto.Builder newField(String name, int number, String type) {
    FieldDescriptorProto.Builder field =
        FieldDescriptorProto.newBuilder()
            .setName(name)
            .setNumber(number)
            .setLabel(Label.LABEL_OPTIONAL);
    FieldDescriptorProto.Type scalar = SCALARS.get(type);
    return scalar == null ? field.setTypeName(SchemaLimits.checkName(type)) : field.setType(scalar);
  }

  private FieldDescriptorProto.Builder convertField(FieldElement element, String scope) {
    String name = fullName(scope, element.getName());
    if (element.getTag() < 1 || element.getTag() > MAX_FIELD_NUMBER) {
      throw new InvalidSchemaException(
          "The number of %s must be from 1 to %s.".formatted(name, MAX_FIELD_NUMBER));
    }
    FieldDescriptorProto.Builder field =
        newField(element.getName(), element.getTag(), element.getType());
    if (element.getLabel() == Field.Label.REPEATED) {
      field.setLabel(Label.LABEL_REPEATED);
    } else if (element.getLabel() == Field.Label.REQUIRED) {
      field.setLabel(Label.LABEL_REQUIRED);
    } else if (element.getLabel() == Field.Label.OPTIONAL && isProto3) {
      field.setProto3Optional(true);
    }
    if (element.getJsonName() != null) {
      field.setJsonName(ProtoNames.text(element.getJsonName()));
    }
    String value = element.getDefaultValue();
    if (value != null) {
      field.setDefaultValue(
          field.getType() == FieldDescriptorProto.Type.TYPE_BYTES
              ? TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1))
              : ProtoNames.text(value));
    }
    return WrittenOptions.add(field, element.getOptions());
  }

  private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks, String scope) {
    List<FieldDescriptorProto> fields = new ArrayList<>();
    for (ExtendElement block : blocks) {
      String extendee = SchemaLimits.checkName(block.getName());
      block
          .getFields()
          .forEach(it -> fields.add(convertField(it, scope).setExtendee(extendee).build()));
    }
    return fields;
  }

  private EnumDescriptorProto.Builder convertEnum(EnumElement element, String outer) {
    String scope = ProtoNames.qualifiedName(outer, element.getName());
    EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(element.getName());
    for (EnumConstantElement each : element.getConstants()) {
      var _ = fullName(scope, each.getName());
      type.addValue(
          WrittenOptions.add(
              EnumValueDescriptorProto.newBuilder()
                  .setName(each.getName())
                  .setNumber(each.getTag()),
              each.getOptions()));
    }
    for (Object value : reserved(element.getReserveds())) {
      if (value instanceof String name) {
        type.addReservedName(ProtoNames.text(name));
      } else {
        // Wire reads "max" as the largest number of a field.
        Range range = Range.of(value);
        int last = range.last() == MAX_FIELD_NUMBER ? Integer.MAX_VALUE : range.last();
        type.addReservedRangeBuilder().setStart(range.first()).setEnd(last);
      }
    }
    return WrittenOptions.add(type, element.getOptions());
  }

  private static ServiceDescriptorProto.Builder convertService(ServiceElement element) {
    ServiceDescriptorProto.Builder service =
        ServiceDescriptorProto.newBuilder().setName(SchemaLimits.checkName(element.getName()));
    for (RpcElement rpc : element.getRpcs()) {
      MethodDescriptorProto.Builder method =
          MethodDescriptorProto.newBuilder()
              .setName(SchemaLimits.checkName(rpc.getName()))
              .setInputType(SchemaLimits.checkName(rpc.getRequestType()))
              .setOutputType(SchemaLimits.checkName(rpc.getResponseType()));
      if (rpc.getRequestStreaming()) {
        method.setClientStreaming(true);
      }
      if (rpc.getResponseStreaming()) {
        method.setServerStreaming(true);
      }
      service.addMethod(WrittenOptions.add(method, rpc.getOptions()));
    }
    return WrittenOptions.add(service, element.getOptions());
  }
}
