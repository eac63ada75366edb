package io.barnabas.console.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.metrics.BeanKind;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.ObjectName;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class MeterTest {
  private static final Offset<Double> EXACT = Offset.offset(1e-9);

  private final AtomicLong count = new AtomicLong(7);

  /** A meter after ten seconds in which the count grew, and then did not. */
  private interface Body {
    void run(Meter meter) throws Exception;
  }

  private void afterGrowth(long growth, TimeUnit rateUnit, Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(
            world.run(() -> {
              Meter meter =
                  new Meter(
                      new ObjectName("kafka.server:type=T,name=N"),
                      new BeanKind.Meter("bytes", rateUnit, count::get),
                      world.clock());
              count.addAndGet(growth);
              for (int i = 0; i < 2; i++) {
                world.threads().sleep(TimeUnit.SECONDS.toNanos(Meter.TICK_SECONDS));
                meter.tick();
              }
              body.run(meter);
            }))
        .isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void movingRatesWeighRecentGrowthMore() {
    afterGrowth(
        50,
        TimeUnit.SECONDS,
        meter -> {
          assertThat(meter.getCount()).isEqualTo(57);
          assertThat(meter.getMeanRate()).isCloseTo(5, Offset.offset(0.01));
          assertThat(meter.getOneMinuteRate()).isCloseTo(10 * Math.exp(-5 / 60.0), EXACT);
          assertThat(meter.getFiveMinuteRate()).isCloseTo(10 * Math.exp(-1 / 60.0), EXACT);
          assertThat(meter.getFifteenMinuteRate()).isCloseTo(10 * Math.exp(-1 / 180.0), EXACT);
        });
  }

  /** Apache Kafka counts idle time in nanoseconds, so that its rate is the idle share. */
  @Test
  void ratesAreForTheirUnit() {
    afterGrowth(
        TimeUnit.SECONDS.toNanos(4),
        TimeUnit.NANOSECONDS,
        meter -> {
          assertThat(meter.getMeanRate()).isCloseTo(0.4, Offset.offset(0.01));
          assertThat(meter.getOneMinuteRate()).isCloseTo(0.8 * Math.exp(-5 / 60.0), EXACT);
        });
  }
}
