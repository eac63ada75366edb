package io.barnabas.log.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Test;

/** Records whose numbers take as many bytes as they may, or more. */
final class RecordWalkerTest {
  private static final int MAX_BYTES = 100;

  private static List<RecordWalker> walkers(ByteBuffer records) {
    byte[] bytes = new byte[records.remaining()];
    records.duplicate().get(bytes);
    return List.of(
        new RecordWalker.OfBuffer(records, 0, records.limit()),
        new RecordWalker.OfStream(
            new ByteArrayInputStream(bytes), ByteBuffer.allocate(1024), MAX_BYTES));
  }

  /** A record without key, value and headers. */
  private static ByteBuffer record(long timestampDelta, int offsetDelta) {
    int length = 4 + ByteUtils.sizeOfVarlong(timestampDelta) + ByteUtils.sizeOfVarint(offsetDelta);
    ByteBuffer record = ByteBuffer.allocate(MAX_BYTES);
    ByteUtils.writeVarint(length, record);
    record.put((byte) 0);
    ByteUtils.writeVarlong(timestampDelta, record);
    ByteUtils.writeVarint(offsetDelta, record);
    ByteUtils.writeVarint(-1, record);
    ByteUtils.writeVarint(-1, record);
    ByteUtils.writeVarint(0, record);
    return record.flip();
  }

  @Test
  void readsNumbersOfEveryLength() throws IOException {
    for (int bits = 0; bits < Long.SIZE; bits++) {
      for (long timestamp : List.of(Long.MAX_VALUE >> bits, Long.MIN_VALUE >> bits)) {
        int offset = (int) (timestamp >> Integer.SIZE);
        for (RecordWalker records : walkers(record(timestamp, offset))) {
          records.advance();
          assertThat(records.timestampDelta()).isEqualTo(timestamp);
          assertThat(records.offsetDelta()).isEqualTo(offset);
          assertThat(records.atEnd()).isTrue();
        }
      }
    }
  }

  @Test
  void refusesNumbersThatDoNotEnd() {
    int most = ByteUtils.sizeOfVarint(Integer.MIN_VALUE);
    ByteBuffer endless = ByteBuffer.allocate(most + 1);
    while (endless.hasRemaining()) {
      endless.put((byte) -1);
    }
    for (RecordWalker records : walkers(endless.flip())) {
      assertThatThrownBy(records::advance)
          .isInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("a number is too long");
    }
  }
}
