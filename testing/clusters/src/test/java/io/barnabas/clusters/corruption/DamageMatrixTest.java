package io.barnabas.clusters.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.corruption.DamageRun.Cell;
import io.barnabas.clusters.corruption.DamageRun.Place;
import io.barnabas.clusters.corruption.DamageRun.Stop;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Each kind of file in a data directory, and each folder, is damaged in each way: after a clean
 * stop and after a crash, on the node that returns first, on a follower and on a standalone node. A
 * seed stands for one cell of each row, so that as many seeds as a row has cells run the whole
 * matrix.
 */
@Tag("seeded")
@Tag("slow")
class DamageMatrixTest {
  private static final Logger LOG = LoggerFactory.getLogger(DamageMatrixTest.class);

  private static final int CELLS_PER_ROW =
      FileDamage.values().length * Stop.values().length * Place.values().length;

  @ParameterizedTest
  @EnumSource(DataFile.class)
  void noAcknowledgedRecordIsLostUnnoticed(DataFile file) {
    List<String> failed = new ArrayList<>();
    for (long seed : Seeds.scaled(CELLS_PER_ROW)) {
      Cell cell = cell(file, seed);
      try {
        boolean applies = isDetectable(cell) && DamageRun.run(cell, 31 * seed + row(file));
        LOG.info("{}: {}", cell, applies ? "holds" : "cannot occur");
      } catch (RuntimeException | AssertionError e) {
        LOG.error("{}: fails", cell, e);
        failed.add("%s, with %s: %s".formatted(cell, Seeds.replayOptions(seed), e.getMessage()));
      }
    }
    assertThat(failed).isEmpty();
  }

  /** Rows begin at different cells, so that a few seeds already cover all columns. */
  private static Cell cell(DataFile file, long seed) {
    int number = (int) ((seed + 7L * row(file)) % CELLS_PER_ROW);
    return new Cell(
        file,
        pick(FileDamage.values(), number),
        pick(Stop.values(), number),
        pick(Place.values(), number));
  }

  private static int row(DataFile file) {
    return List.of(DataFile.values()).indexOf(file);
  }

  /** The three lengths have no common divisor, so the numbers of a row give all combinations. */
  private static <T> T pick(T[] choices, int number) {
    return choices[number % choices.length];
  }

  /**
   * A standalone node cannot know that all its files are gone or old. A directory that lacks some
   * files, or has a flipped bit, is the subject of the other rows.
   */
  private static boolean isDetectable(Cell cell) {
    return cell.file() != DataFile.DATA_DIRECTORY
        || (cell.place() != Place.STANDALONE
            && cell.damage() != FileDamage.SHORTER
            && cell.damage() != FileDamage.ONE_BIT_OFF);
  }
}
