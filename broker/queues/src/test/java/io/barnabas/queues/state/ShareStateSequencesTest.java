package io.barnabas.queues.state;

import static io.barnabas.queues.state.DeliveryState.ACKNOWLEDGED;
import static io.barnabas.queues.state.DeliveryState.ARCHIVED;
import static io.barnabas.queues.state.DeliveryState.ARCHIVING;
import static io.barnabas.queues.state.DeliveryState.AVAILABLE;
import static io.barnabas.queues.state.ShareStateDriver.KEY;
import static io.barnabas.queues.state.ShareStateDriver.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.queues.state.ShareStateCommand.Delete;
import io.barnabas.queues.state.ShareStateCommand.Initialize;
import io.barnabas.queues.state.ShareStateCommand.Write;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("seeded")
class ShareStateSequencesTest {
  private static final int FINISHED = Integer.MAX_VALUE;
  private static final List<DeliveryState> STATES =
      List.of(AVAILABLE, AVAILABLE, ARCHIVING, ACKNOWLEDGED, ARCHIVED);

  static LongStream seeds() {
    return Seeds.scaled(50).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachOffsetKeepsItsMostAdvancedState(long seed) {
    Random random = new Random(seed);
    ShareStateDriver driver = new ShareStateDriver();
    driver.submit(new Initialize(KEY, 1, 0));
    TreeMap<Long, Integer> model = new TreeMap<>();
    long start = 0;
    for (int step = 0; step < 150; step++) {
      StateRange written = randomRange(random);
      long writtenStart = random.nextInt(-1, step + 1);
      driver.write(1, 0, writtenStart, written);
      offsets(written).forEach(offset -> model.merge(offset, progress(written), Math::max));
      start = Math.max(start, writtenStart);
      model.headMap(start).clear();
      assertThat(
              driver.read(0).ranges().stream()
                  .flatMap(
                      range -> offsets(range).map(offset -> Map.entry(offset, progress(range))))
                  .toList())
          .isEqualTo(List.copyOf(model.entrySet()));
      assertThat(driver.states.summary(KEY))
          .isEqualTo(
              new StateSummary(1, 0, start, Collections.frequency(model.values(), FINISHED)));
    }
    driver.failOver();
  }

  /** The group ids are so long that a checkpoint takes several slices. */
  @ParameterizedTest
  @MethodSource("seeds")
  void checkpointsBetweenCommandsAndFailoversLoseNothing(long seed) {
    Random random = new Random(seed);
    ShareStateDriver driver = new ShareStateDriver();
    String padding = "g".repeat(32_000);
    for (int step = 0; step < 100; step++) {
      var key = new SharePartitionKey(random.nextInt(24) + padding, TOPIC, 0);
      int epoch = driver.states.summary(key).stateEpoch();
      switch (random.nextInt(10)) {
        case 0 -> driver.failOver();
        case 1, 2 -> driver.expire();
        case 3 -> driver.submit(new Delete(key, epoch));
        case 4, 5, 6 -> driver.submit(new Initialize(key, epoch + random.nextInt(2), 0));
        default ->
            driver.submit(
                new Write(key, new StateWrite(epoch, step, step, 0, List.of(randomRange(random)))));
      }
    }
    driver.failOver();
  }

  private static StateRange randomRange(Random random) {
    long first = random.nextInt(400);
    return new StateRange(
        first,
        first + random.nextInt(random.nextInt(10) == 0 ? 40 : 5),
        STATES.get(random.nextInt(STATES.size())),
        random.nextInt(3),
        random.nextInt(2),
        DeadLetterCause.of((byte) random.nextInt(2)));
  }

  private static Stream<Long> offsets(StateRange range) {
    return LongStream.rangeClosed(range.firstOffset(), range.lastOffset()).boxed();
  }

  private static int progress(StateRange range) {
    return range.state().finished()
        ? FINISHED
        : 1_000 * range.state().id()
            + 100 * range.deliveryCount()
            + 10 * (int) range.notBeforeMs()
            + range.cause().id();
  }
}
