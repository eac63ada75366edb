package io.barnabas.net.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which unused slabs a pool keeps. */
class SlabPoolTest {
  private static final int QUARTER_MIB = 256 << 10;

  @ParameterizedTest
  @CsvSource({"1, 4", "64, 16", "256, 32"})
  void theMemoryForRequestsLimitsTheSpares(long queuedMiB, int keptMiB) throws NoMemoryException {
    SlabPool pool = new SlabPool(queuedMiB << 20);
    List<Slab> first = use(pool, 128, QUARTER_MIB);

    assertThat(use(pool, 128, QUARTER_MIB)).filteredOn(first::contains).hasSize(4 * keptMiB);
    pool.close();
    assertThat(pool.spareBytes()).isZero();
  }

  @Test
  void theSparesFollowTheDemand() throws NoMemoryException {
    SlabPool pool = new SlabPool(/* maxQueuedRequestBytes= */ 256 << 20);
    List<Slab> first = use(pool, 50, 600_000);
    for (int i = 0; i < 3; i++) {
      pool.freeUnneededSpares();
      assertThat(use(pool, 50, 600_000)).hasSameElementsAs(first);
    }

    pool.freeUnneededSpares();
    var _ = use(pool, 3, 600_000);
    pool.freeUnneededSpares();
    assertThat(pool.spareBytes()).isEqualTo(3L * RequestMemory.LARGE_BYTES);

    pool.freeUnneededSpares();
    assertThat(pool.spareBytes()).isZero();
  }

  @Test
  void sparesOfOneSizeMakeWayForAnother() throws NoMemoryException {
    SlabPool pool = new SlabPool(/* maxQueuedRequestBytes= */ 16 << 20);
    var _ = use(pool, 16, QUARTER_MIB);
    List<Slab> small = use(pool, 8, 16 << 10);

    assertThat(use(pool, 8, 16 << 10)).hasSameElementsAs(small);
    assertThat(pool.usedBytes()).isZero();
    pool.close();
  }

  private static List<Slab> use(SlabPool pool, int count, int bytes) throws NoMemoryException {
    List<Slab> taken = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      taken.add(pool.acquire(bytes));
    }
    taken.forEach(pool::release);
    return taken;
  }
}
