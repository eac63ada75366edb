package io.barnabas.log.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compressed bytes from clients. */
class DecompressionTest {
  private static final int MANY = 100_000;

  @ParameterizedTest
  @EnumSource
  void maximallyCompressibleDataIsDecompressed(CompressionType type) throws IOException {
    byte[] same = new byte[MANY];
    ByteBufferOutputStream packed = new ByteBufferOutputStream(MANY);
    try (OutputStream out = Compression.of(type).build().wrapForOutput(packed, (byte) 2)) {
      out.write(same);
    }
    assertThat(unpack(type, packed.buffer().flip())).isEqualTo(same);
  }

  /** As clients in C send it. */
  @Test
  void snappyNeedsNoFrame() throws IOException {
    assertThat(unpack(CompressionType.SNAPPY, bytes("03 08 616263")))
        .isEqualTo("abc".getBytes(UTF_8));
  }

  /** They would take up to 2 GiB of memory. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ffffffff07 00",
        "82534e4150505900 00000001 00000001 00000006 ffffffff0700",
        "82534e4150505900 00000001 00000001 1fffffff 0300",
        "82534e4150505900 00000001 00000001 ffffffff 0300"
      })
  void snappyCannotAnnounceMoreThanItHas(String hex) {
    assertThatThrownBy(() -> Decompression.stream(CompressionType.SNAPPY, bytes(hex)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  private static byte[] unpack(CompressionType type, ByteBuffer packed) throws IOException {
    try (InputStream stream = Decompression.stream(type, packed)) {
      return stream.readAllBytes();
    }
  }
}
