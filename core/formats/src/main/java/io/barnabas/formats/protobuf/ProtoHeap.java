package io.barnabas.formats.protobuf;

import io.barnabas.formats.schema.Steps;
import java.util.List;
import java.util.stream.IntStream;

/** Estimates the heap that is built from Protobuf's files, without building it. */
public final class ProtoHeap {
  private static final int BYTES_PER_PART = 2_000;
  private static final int BYTES_PER_BLOCK = 3_000;

  /**
   * The estimated heap per character of a descriptor in base 64. Two of its bytes can be a message,
   * which is parsed before any limit is checked.
   */
  private static final int BYTES_PER_DESCRIPTOR_CHARACTER = 50;

  /** Each declaration of a descriptor has its name after this byte. */
  private static final int NAME_TAG = 0x0a;

  private ProtoHeap() {}

  /**
   * Estimates the heap in bytes that parsing these Protobuf files takes, not counting the
   * characters themselves.
   */
  public static long estimateBytes(List<String> texts) {
    return texts.stream().mapToLong(ProtoHeap::estimateBytes).sum();
  }

  private static long estimateBytes(String text) {
    if (ProtoSource.isDescriptor(text)) {
      byte[] bytes = ProtoSource.decoded(text);
      long parts = IntStream.range(0, bytes.length).filter(i -> bytes[i] == NAME_TAG).count();
      return (long) BYTES_PER_DESCRIPTOR_CHARACTER * text.length() + parts * BYTES_PER_PART;
    }
    return ProtoSource.withoutComments(text, new Steps(ProtoSource.MAX_DECLARATIONS))
        .chars()
        .mapToLong(letter ->
            switch (letter) {
              // A map is a message too.
              case '{', '<' -> BYTES_PER_BLOCK;
              case ';', ',', ':', '[' -> BYTES_PER_PART;
              default -> 0;
            })
        .sum();
  }
}
