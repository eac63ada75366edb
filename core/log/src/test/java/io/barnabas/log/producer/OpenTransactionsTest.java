package io.barnabas.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions begin and end at random, beside a plain map of all of them. */
class OpenTransactionsTest {
  private static final int STEPS = 300;

  /** A reader's view, with the replicated end and the transactions at its moment. */
  private record Seen(UnstableTransactions view, long replicatedEnd, Map<Long, Long> markers) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 20})
  void eachViewKeepsTheFirstUnstableOffsetsOfItsMoment(int producerCount) {
    SplittableRandom random = new SplittableRandom(producerCount);
    ProducersById producers = new ProducersById();
    OpenTransactions open = new OpenTransactions();
    Map<Long, Long> markers = new TreeMap<>();
    List<Seen> seen = new ArrayList<>();
    long replicatedEnd = 0;
    for (long offset = 0; offset < STEPS; offset++) {
      long id = random.nextInt(producerCount);
      Producer producer =
          Objects.requireNonNullElseGet(producers.get(id), () -> producers.add(new Producer(id)));
      if (!producer.hasOpenTransaction()) {
        markers.put(offset, Long.MAX_VALUE);
        open.begin(producer, offset);
      } else {
        markers.put(producer.transactionStart(), offset);
        open.end(producer, offset);
      }
      if (random.nextInt(20) == 0) {
        replicatedEnd = random.nextLong(replicatedEnd, offset + 2);
      }
      seen.add(
          new Seen(
              open.unstableTransactions(replicatedEnd), replicatedEnd, new TreeMap<>(markers)));
      assertThat(open.firstOffset()).isEqualTo(firstUnstable(markers, Long.MAX_VALUE));
    }
    assertThat(producers.all()).hasSize(producerCount);
    seen.forEach(OpenTransactionsTest::check);
  }

  private static void check(Seen seen) {
    assertThat(seen.view().isEmpty())
        .isEqualTo(firstUnstable(seen.markers(), seen.replicatedEnd()) == Long.MAX_VALUE);
    for (long end = seen.replicatedEnd(); end <= STEPS; end++) {
      assertThat(seen.view().firstOffset(end)).isEqualTo(firstUnstable(seen.markers(), end));
    }
  }

  /** Takes the offset of each transaction's marker, by its first offset in rising order. */
  private static long firstUnstable(Map<Long, Long> markers, long replicatedEnd) {
    return markers.entrySet().stream()
        .filter(each -> each.getValue() >= replicatedEnd)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }
}
