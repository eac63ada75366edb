package io.barnabas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Steps;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Resolves the imports, the type names and the options of one schema. For one use. */
final class ProtoLinker {
  private final Map<String, String> references = new HashMap<>();
  private final Map<String, FileDescriptor> linked = new HashMap<>();
  private final Set<String> begun = new HashSet<>();
  private final Steps declarations = new Steps(ProtoSource.MAX_DECLARATIONS);
  private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();
  private final ProtoOptions options = new ProtoOptions(extensions);

  ProtoLinker(List<Referenced> references) {
    references.forEach(each -> this.references.put(each.name(), each.text()));
  }

  /** The extensions of all files that were linked. */
  ExtensionRegistry extensions() {
    return extensions.getUnmodifiable();
  }

  FileDescriptorProto read(String text) {
    return ProtoReader.read(text, declarations);
  }

  /**
   * Links a file and its imports.
   *
   * @throws InvalidSchemaException if a name is unknown, or is declared twice
   */
  FileDescriptor link(String name, FileDescriptorProto written) {
    FileDescriptor[] imports =
        written.getDependencyList().stream().map(this::imported).toArray(FileDescriptor[]::new);
    try {
      FileDescriptor first =
          FileDescriptor.buildFrom(written.toBuilder().setName(name).build(), imports);
      register(first.getExtensions(), first.getMessageTypes());
      return FileDescriptor.buildFrom(resolved(first), imports);
    } catch (DescriptorValidationException | RuntimeException e) {
      throw new InvalidSchemaException("The Protobuf schema is invalid", e);
    }
  }

  private FileDescriptor imported(String name) {
    FileDescriptor file = linked.get(name);
    if (file == null) {
      if (!begun.add(name)) {
        throw new InvalidSchemaException("%s imports itself.".formatted(name));
      }
      file = BuiltInImports.compiled(name).orElseGet(() -> link(name, read(text(name))));
      linked.put(name, file);
    }
    return file;
  }

  private String text(String name) {
    String text =
        Optional.ofNullable(references.get(name))
            .or(() -> BuiltInImports.text(name))
            .orElseThrow(() ->
                new InvalidSchemaException(
                    "The schema imports %s: register that file, and add a reference to it."
                        .formatted(name)));
    return ProtoSource.descriptor(text).map(it -> ProtoPrinter.print(it, extensions)).orElse(text);
  }

  private void register(List<FieldDescriptor> fields, List<Descriptor> messages) {
    for (FieldDescriptor field : fields) {
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        extensions.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
      } else {
        extensions.add(field);
      }
    }
    messages.forEach(each -> register(each.getExtensions(), each.getNestedTypes()));
  }

  /** The file as a compiler writes it: with full names, kinds of types, and options in fields. */
  private FileDescriptorProto resolved(FileDescriptor file) {
    FileDescriptorProto.Builder proto = file.toProto().toBuilder();
    options.interpret(proto, file.getPackage());
    file.getMessageTypes().forEach(it -> resolve(it, proto.getMessageTypeBuilder(it.getIndex())));
    file.getEnumTypes().forEach(it -> resolve(it, proto.getEnumTypeBuilder(it.getIndex())));
    file.getExtensions().forEach(it -> resolve(it, proto.getExtensionBuilder(it.getIndex())));
    file.getServices().forEach(it -> resolve(it, proto.getServiceBuilder(it.getIndex())));
    return proto.build();
  }

  private void resolve(Descriptor message, DescriptorProto.Builder proto) {
    options.interpret(proto, message.getFullName());
    proto.getOneofDeclBuilderList().forEach(it -> options.interpret(it, message.getFullName()));
    message.getFields().forEach(it -> resolve(it, proto.getFieldBuilder(it.getIndex())));
    message.getExtensions().forEach(it -> resolve(it, proto.getExtensionBuilder(it.getIndex())));
    message.getNestedTypes().forEach(it -> resolve(it, proto.getNestedTypeBuilder(it.getIndex())));
    message.getEnumTypes().forEach(it -> resolve(it, proto.getEnumTypeBuilder(it.getIndex())));
  }

  private void resolve(FieldDescriptor field, FieldDescriptorProto.Builder proto) {
    options.interpret(proto, field.getFullName());
    proto.setType(field.getType().toProto()).setJsonName(field.getJsonName());
    switch (field.getJavaType()) {
      case MESSAGE -> proto.setTypeName("." + field.getMessageType().getFullName());
      case ENUM -> proto.setTypeName("." + field.getEnumType().getFullName());
      default -> {}
    }
    if (field.isExtension()) {
      proto.setExtendee("." + field.getContainingType().getFullName());
    }
  }

  private void resolve(EnumDescriptor type, EnumDescriptorProto.Builder proto) {
    options.interpret(proto, type.getFullName());
    proto.getValueBuilderList().forEach(it -> options.interpret(it, type.getFullName()));
  }

  private void resolve(ServiceDescriptor service, ServiceDescriptorProto.Builder proto) {
    options.interpret(proto, service.getFullName());
    for (MethodDescriptor method : service.getMethods()) {
      options.interpret(
          proto
              .getMethodBuilder(method.getIndex())
              .setInputType("." + method.getInputType().getFullName())
              .setOutputType("." + method.getOutputType().getFullName()),
          service.getFullName());
    }
  }
}
