package io.barnabas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.barnabas.formats.schema.MismatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The path to a record's message type, which follows the schema's ID: a count, and an index for
 * each level of nesting, all as zigzag varints. A count of 0 stands for the file's first message.
 */
final class MessageIndexes {
  private MessageIndexes() {}

  /** Reads the path, and moves the buffer's position behind it. */
  static Descriptor read(FileDescriptor file, ByteBuffer bytes) {
    CodedInputStream in = CodedInputStream.newInstance(bytes.slice());
    try {
      int count = in.readSInt32();
      if (count < 0) {
        throw new MismatchException("it does not name its message type");
      }
      Descriptor type = at(file.getMessageTypes(), count == 0 ? 0 : in.readSInt32());
      for (int level = 1; level < count; level++) {
        type = at(type.getNestedTypes(), in.readSInt32());
      }
      bytes.position(bytes.position() + in.getTotalBytesRead());
      return type;
    } catch (IOException e) {
      throw new MismatchException("it does not name its message type");
    }
  }

  /** Some clients do not count the entries of maps. An index that hits one is of such a client. */
  private static Descriptor at(List<Descriptor> types, int index) {
    if (index < 0 || index >= types.size()) {
      throw new MismatchException("it names a message type that the schema does not have");
    }
    if (!isEntry(types.get(index))) {
      return types.get(index);
    }
    List<Descriptor> declared = types.stream().filter(type -> !isEntry(type)).toList();
    return at(declared, declared.size() == 1 ? 0 : index);
  }

  private static boolean isEntry(Descriptor type) {
    return type.getOptions().getMapEntry();
  }

  static ByteString of(Descriptor message) {
    Deque<Integer> path = new ArrayDeque<>();
    for (Descriptor type = message; type != null; type = type.getContainingType()) {
      path.addFirst(type.getIndex());
    }
    boolean isFirst = path.size() == 1 && path.getFirst() == 0;
    return ProtoEncoder.written(out -> {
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

  /** Without the entries of maps. */
  static Stream<Descriptor> withNested(List<Descriptor> types) {
    return types.stream()
        .filter(type -> !isEntry(type))
        .flatMap(type -> Stream.concat(Stream.of(type), withNested(type.getNestedTypes())));
  }
}
