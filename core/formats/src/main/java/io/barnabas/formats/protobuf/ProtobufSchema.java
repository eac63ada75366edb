package io.barnabas.formats.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A Protobuf file with its imports. */
public final class ProtobufSchema implements Schema {
  private final FileDescriptor file;
  private final ExtensionRegistry extensions;
  private final String canonical;
  private final Optional<Descriptor> outermost;

  private ProtobufSchema(FileDescriptor file, ExtensionRegistry extensions, String canonical) {
    this.file = file;
    this.extensions = extensions;
    this.canonical = canonical;
    this.outermost = MessageIndexes.onlyOutermost(file);
  }

  public static Schema parse(String given, List<Referenced> references) {
    Optional<FileDescriptorProto> descriptor = ProtoSource.descriptor(given);
    FileDescriptorProto first = descriptor.orElseGet(() -> ProtoReader.read(given));
    ProtobufSchema schema = link(first, ExtensionRegistry.getEmptyRegistry(), references);
    // The names of a descriptor's custom options are known only once it is linked.
    return descriptor.isEmpty()
            || ProtoPrinter.print(first, schema.extensions).equals(schema.canonical)
        ? schema
        : link(first, schema.extensions, references);
  }

  /** Links the printed text, so that the form which is stored is known to parse. */
  private static ProtobufSchema link(
      FileDescriptorProto proto, ExtensionRegistry known, List<Referenced> references) {
    String text = ProtoPrinter.print(proto, known);
    ProtoLinker linker = new ProtoLinker(references);
    FileDescriptorProto written = linker.read(text);
    return new ProtobufSchema(
        linker.link("default", written),
        linker.extensions(),
        ProtoPrinter.print(written, ExtensionRegistry.getEmptyRegistry()));
  }

  @Override
  public SchemaType type() {
    return SchemaType.PROTOBUF;
  }

  @Override
  public String canonical() {
    return canonical;
  }

  @Override
  public String normalized() {
    return ProtoPrinter.printSorted(file.toProto(), extensions);
  }

  @Override
  public String lookUpForm() {
    return ProtoPrinter.printForLookUp(file.toProto(), extensions);
  }

  @Override
  public String serialized() {
    return Base64.getEncoder()
        .encodeToString(ProtoOptions.withoutUninterpretedOptions(file.toProto()).toByteArray());
  }

  @Override
  public Set<String> topLevelFields() {
    return file.getMessageTypes().stream()
        .flatMap(message -> message.getFields().stream())
        .map(FieldDescriptor::getName)
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public List<Incompatibility> problemsReading(Schema writer, Direction direction) {
    return writer instanceof ProtobufSchema other
        ? ProtoComparison.findIncompatibilities(file, other.file, direction)
        : Incompatibility.ofTypes(this, writer, direction);
  }

  @Override
  public String decode(ByteBuffer afterId, ByteBuffer payload, int maxCharacters) {
    Descriptor type = MessageIndexes.read(file, outermost, afterId);
    return ProtoDecoder.decode(type, payload, maxCharacters);
  }

  @Override
  public byte[] encode(String json, Optional<String> message) {
    Descriptor type = MessageIndexes.find(file, message);
    return MessageIndexes.encodePathTo(type).concat(ProtoEncoder.encode(type, json)).toByteArray();
  }
}
