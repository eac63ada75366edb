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
  @CsvSource({"1, 4", "8, 16", "64, 32"})
  void aLargerMachineKeepsMore(int processors, int keptMiB) throws NoMemoryException {
    SlabPool pool = new SlabPool(processors);
    List<Slab> first = use(pool, 130, QUARTER_MIB);

    assertThat(use(pool, 130, QUARTER_MIB)).filteredOn(first::contains).hasSize(4 * keptMiB);
    pool.close();
  }

  @Test
  void sparesOfOneSizeMakeWayForAnother() throws NoMemoryException {
    SlabPool pool = new SlabPool(/* processors= */ 2);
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
