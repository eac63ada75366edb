package io.barnabas.formats.protobuf;

import java.util.List;

/** Estimates the heap that is built from Protobuf's files, without building it. */
public final class ProtoHeap {
  private static final int BYTES_PER_PART = 2_000;
  private static final int BYTES_PER_BLOCK = 3_000;

  /** Two bytes of a descriptor can be a message, which is parsed before any is counted. */
  private static final int BYTES_PER_DESCRIPTOR_CHARACTER = 50;

  /** In base 64, for a declaration whose name has one letter. */
  private static final int CHARACTERS_PER_DECLARATION = 7;

  private ProtoHeap() {}

  /** Without the characters themselves. */
  public static long bytes(List<String> texts) {
    return texts.stream().mapToLong(ProtoHeap::bytes).sum();
  }

  private static long bytes(String text) {
    if (ProtoSource.isDescriptor(text)) {
      long parts =
          Math.min(text.length() / CHARACTERS_PER_DECLARATION, ProtoSource.MAX_DECLARATIONS);
      return (long) BYTES_PER_DESCRIPTOR_CHARACTER * text.length() + parts * BYTES_PER_PART;
    }
    return text.chars()
        .mapToLong(
            letter ->
                switch (letter) {
                  // A map is a message too.
                  case '{', '<' -> BYTES_PER_BLOCK;
                  case ';', ',', ':', '[' -> BYTES_PER_PART;
                  default -> 0;
                })
        .sum();
  }
}
