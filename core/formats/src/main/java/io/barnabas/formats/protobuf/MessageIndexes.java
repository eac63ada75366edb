package io.barnabas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.barnabas.formats.schema.MismatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The path to a record's message type, which follows the schema's ID: a count, and an index for
 * each level of nesting, all as zigzag varints. A count of 0 stands for the file's first message.
 */
final class MessageIndexes {
  /**
   * The lowest valid field tag. A message begins with a tag, so a lower first byte must belong to
   * the message indexes.
   */
  private static final int LOWEST_TAG = 8;

  private MessageIndexes() {}

  /**
   * Reads the message indexes at the start of a record, advances the buffer past them, and returns
   * the message type that they name.
   *
   * @param outermost the type of a record without indexes, which some clients write
   */
  static Descriptor read(FileDescriptor file, Optional<Descriptor> outermost, ByteBuffer bytes) {
    try {
      return readPath(file, bytes);
    } catch (MismatchException e) {
      if (bytes.hasRemaining() && Byte.toUnsignedInt(bytes.get(bytes.position())) < LOWEST_TAG) {
        throw e;
      }
      return outermost.orElseThrow(
          () -> new MismatchException("it does not name its message type"));
    }
  }

  /**
   * Returns the file's top-level message that is not the type of another message's field, if there
   * is exactly one.
   */
  static Optional<Descriptor> onlyOutermost(FileDescriptor file) {
    Set<Descriptor> outermost = new HashSet<>(file.getMessageTypes());
    for (Descriptor top : file.getMessageTypes()) {
      withNested(List.of(top))
          .flatMap(type -> type.getFields().stream())
          .map(field -> ProtoValues.isMap(field) ? ProtoValues.value(field) : field)
          .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
          .map(FieldDescriptor::getMessageType)
          .filter(type -> !type.equals(top))
          .forEach(outermost::remove);
    }
    return outermost.size() == 1 ? outermost.stream().findAny() : Optional.empty();
  }

  private static Descriptor readPath(FileDescriptor file, ByteBuffer bytes) {
    CodedInputStream in = CodedInputStream.newInstance(bytes.slice());
    try {
      int count = in.readSInt32();
      if (count < 0) {
        throw new MismatchException("it does not name its message type");
      }
      Descriptor type = typeAt(file.getMessageTypes(), count == 0 ? 0 : in.readSInt32());
      for (int level = 1; level < count; level++) {
        type = typeAt(type.getNestedTypes(), in.readSInt32());
      }
      bytes.position(bytes.position() + in.getTotalBytesRead());
      return type;
    } catch (IOException e) {
      throw new MismatchException("it does not name its message type");
    }
  }

  /**
   * Returns the message type at an index. Some clients do not count the entry types of maps, so an
   * index that hits one is applied to the list without them.
   */
  private static Descriptor typeAt(List<Descriptor> types, int index) {
    if (index < 0 || index >= types.size()) {
      throw new MismatchException("it names a message type that the schema does not have");
    }
    if (!isEntry(types.get(index))) {
      return types.get(index);
    }
    List<Descriptor> declared = types.stream().filter(type -> !isEntry(type)).toList();
    return typeAt(declared, declared.size() == 1 ? 0 : index);
  }

  private static boolean isEntry(Descriptor type) {
    return type.getOptions().getMapEntry();
  }

  static ByteString encodePathTo(Descriptor message) {
    Deque<Integer> path = new ArrayDeque<>();
    for (Descriptor type = message; type != null; type = type.getContainingType()) {
      path.addFirst(type.getIndex());
    }
    boolean isFirst = path.size() == 1 && path.getFirst() == 0;
    return ProtoEncoder.toBytes(out -> {
      out.writeSInt32NoTag(isFirst ? 0 : path.size());
      for (int index : isFirst ? List.<Integer>of() : path) {
        out.writeSInt32NoTag(index);
      }
    });
  }

  /** Finds a message type by its name, with or without the package; by default the first. */
  static Descriptor find(FileDescriptor file, Optional<String> name) {
    List<Descriptor> all = withNested(file.getMessageTypes()).toList();
    return all.stream()
        .filter(type -> name.map(it -> isNamed(type, it)).orElse(true))
        .findFirst()
        .orElseThrow(() ->
            new MismatchException(
                "the schema has no such message type, only "
                    + all.stream().limit(20).map(Descriptor::getFullName).toList()));
  }

  private static boolean isNamed(Descriptor type, String name) {
    return type.getFullName().equals(name)
        || type.getFullName().equals(type.getFile().getPackage() + "." + name);
  }

  /** Returns these message types and all those nested in them, except the entry types of maps. */
  static Stream<Descriptor> withNested(List<Descriptor> types) {
    return types.stream()
        .filter(type -> !isEntry(type))
        .flatMap(type -> Stream.concat(Stream.of(type), withNested(type.getNestedTypes())));
  }
}
