package io.barnabas.console.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.console.metrics.BeanKind;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import org.junit.jupiter.api.Test;

class BeanRegistryTest {
  private static final String NAME = "kafka.log:type=Log,name=Size,topic=t,partition=";

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final HeapAllowance heap =
      new HeapAccount(1 << 20, () -> 0).of(SharedDeclarations.MBEANS);
  private final BeanRegistry registry = new BeanRegistry(server, Optional.of(heap));

  private static BeanSet set(Object key, int partition, int value) {
    return new BeanSet(
        key, () -> List.of(new Gauge(NAME + partition, BeanKind.Gauge.INTEGER, () -> value)));
  }

  private int count() {
    return server.queryNames(Bean.named("kafka.log:*"), null).size();
  }

  @Test
  void aTopicThatIsCreatedAgainTakesOverItsNames() throws JMException {
    registry.update(List.of(set("old", 0, 1)));
    registry.update(List.of(set("new", 0, 2)));
    assertThat(server.getAttribute(Bean.named(NAME + 0), "Value")).isEqualTo(2);
  }

  @Test
  void theHeapShareBoundsTheBeansAndIsGivenBack() {
    registry.update(IntStream.range(0, 1_000).mapToObj(i -> set(i, i, 0)).toList());
    assertThat(count()).isBetween(1, 200);
    assertThat(heap.usedBytes()).isLessThanOrEqualTo(heap.maxBytes());
    assertThat(heap.refusals()).isEqualTo(1);

    registry.update(List.of(set(999, 999, 0)));
    assertThat(count()).isEqualTo(1);
    registry.update(List.of());
    assertThat(heap.usedBytes()).isZero();
  }
}
