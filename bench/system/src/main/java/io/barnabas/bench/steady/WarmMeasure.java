package io.barnabas.bench.steady;

import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.Measure;
import io.barnabas.bench.trial.NodesTrial;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Rates, latencies and CPU with Kafka's producer, once the JVMs have compiled their code. Each
 * contender is started and warmed by itself, and its first minute is reported separately. Then all
 * stay up and take their turns, so that a slower hour of the machine affects them alike.
 *
 * @param warmUpMinutes three JVMs on one machine need longer than one
 */
public record WarmMeasure(String name, boolean isCluster, int warmUpMinutes) implements Measure {
  /** So that the files of deleted topics are gone before the next contender's turn. */
  private static final Map<String, String> SETTINGS = Map.of("log.segment.delete.delay.ms", "500");

  public static WarmMeasure ofNode() {
    return new WarmMeasure("warm", false, 1);
  }

  public static WarmMeasure ofCluster() {
    return new WarmMeasure("cluster-warm", true, 2);
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() || contender == Contender.BARNABAS_NO_FSYNC;
  }

  @Override
  public void takeAll(List<ContenderTurn> turns, int repetitions) throws Exception {
    List<NodesTrial> trials = new ArrayList<>();
    List<ProduceLoads> loads = new ArrayList<>();
    try {
      for (ContenderTurn turn : turns) {
        trials.add(NodesTrial.start(turn, isCluster, SETTINGS));
        loads.add(warm(trials.getLast()));
      }
      for (int i = 0; i < repetitions; i++) {
        for (ProduceLoads each : loads) {
          each.run(each.trial());
          each.trial().turn().saveResults();
        }
      }
    } finally {
      trials.forEach(NodesTrial::close);
    }
  }

  private ProduceLoads warm(NodesTrial trial) throws Exception {
    ProduceLoads loads = ProduceLoads.prepare(trial);
    long minuteNanos = TimeUnit.SECONDS.toNanos(trial.sizes().minuteSeconds());
    Figures firstMinute = (figure, value) -> trial.add("first minute, " + figure, value);
    long beganNanos = System.nanoTime();
    for (long nanos = 0;
        nanos < warmUpMinutes * minuteNanos;
        nanos = System.nanoTime() - beganNanos) {
      loads.run(nanos < minuteNanos ? firstMinute : (_, _) -> {});
    }
    return loads;
  }
}
