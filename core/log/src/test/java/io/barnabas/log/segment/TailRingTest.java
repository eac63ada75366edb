package io.barnabas.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.WorldThread;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.Test;

/** A reader races with a real thread that overwrites the ring, which the simulation cannot do. */
class TailRingTest {
  private static final int BATCH_BYTES = 15_000;

  private static ByteBuffer batch(long offset) {
    byte[] bytes = new byte[BATCH_BYTES];
    Arrays.fill(bytes, (byte) offset);
    return ByteBuffer.wrap(bytes)
        .putLong(0, offset)
        .putInt(Records.SIZE_OFFSET, BATCH_BYTES - Records.LOG_OVERHEAD);
  }

  @Test
  void aCopyThatSucceedsIsNeverMixedWithANewerBatch() {
    RealWorld world = RealWorld.create();
    TailRing ring = new TailRing(world.clock(), Heaps.of(LogDeclarations.TAIL_CACHE, 70_000));
    AtomicLongArray addresses = new AtomicLongArray(4);
    WorldThread writer =
        world
            .threads()
            .startPlatform(
                "writer",
                () -> {
                  for (int offset = 0; offset < 40_000; offset++) {
                    addresses.set(
                        offset % 4, ring.add(TailRing.NO_ENTRY, batch(offset), 0, 0, true));
                  }
                });
    int copies = 0;
    boolean isLastRound = false;
    while (!isLastRound) {
      isLastRound = !writer.isAlive();
      for (int i = 0; i < addresses.length(); i++) {
        long address = addresses.get(i);
        TailRing.Entry entry = address == 0 ? null : ring.entryAt(address);
        ByteBuffer target = ByteBuffer.allocate(BATCH_BYTES);
        if (entry != null && ring.copy(entry, 0, target)) {
          assertThat(target.flip().mismatch(batch(entry.baseOffset()))).isNegative();
          copies++;
        }
      }
    }
    assertThat(copies).isPositive();
  }
}
