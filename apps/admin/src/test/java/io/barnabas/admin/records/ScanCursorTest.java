package io.barnabas.admin.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.records.ScanCursor.Range;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ScanCursorTest {
  static LongStream seeds() {
    return Seeds.atLeast(20).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void isReadAsWrittenAndADamagedOneIsRefusedOrHasValidRanges(long seed) {
    Random random = new Random(seed);
    TreeMap<Integer, Range> ranges = new TreeMap<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      long to = random.nextLong(Long.MAX_VALUE);
      ranges.put(random.nextInt(1 << 20), new Range(random.nextLong(to + 1), to, to % 1_000));
    }
    Scanned scanned = new Scanned(Long.MAX_VALUE, 1, 2, 3, 4, 5, 6, 7, 8);
    ScanCursor cursor = new ScanCursor(new Uuid(random.nextLong(), seed), scanned, 3, ranges);
    String text = cursor.encode();
    assertThat(ScanCursor.decode(text)).isEqualTo(cursor);
    for (int i = 0; i < text.length(); i++) {
      String rest = random.nextBoolean() ? "" : text.substring(i + 1);
      try {
        ScanCursor read =
            ScanCursor.decode(text.substring(0, i) + (char) random.nextInt(128) + rest);
        assertThat(read.ranges().values()).allMatch(it -> it.from() >= 0 && it.offsets() >= 0);
      } catch (InvalidArgumentException e) {
        assertThat(e).hasMessageContaining("malformed");
      }
    }
  }
}
