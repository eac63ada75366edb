package io.barnabas.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProducersByIdTest {
  private static final int COUNT = 5_000;

  private final ProducersById producers = new ProducersById();

  private List<Producer> addWithFallingIds() {
    return LongStream.range(0, COUNT)
        .mapToObj(i -> producers.add(new Producer(COUNT - i)))
        .toList();
  }

  @Test
  void producersWithFallingIdsAreFoundAndListedInOrder() {
    List<Producer> added = addWithFallingIds();
    assertThat(added).allMatch(each -> each.equals(producers.get(each.id)));
    assertThat(producers.all()).isEqualTo(added.reversed());
    assertThat(added).allMatch(each -> each.equals(producers.get(each.id)));
  }

  @Test
  void producersWithFallingIdsAreRemoved() {
    var _ = addWithFallingIds();
    producers.removeIf(each -> each.id > 1);
    assertThat(producers.get(2)).isNull();
    assertThat(producers.all()).extracting(each -> each.id).containsExactly(1L);
  }
}
