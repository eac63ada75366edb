package io.barnabas.console.metrics;

import io.barnabas.server.NodeWatch;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** The metrics of Kafka's MBeans that exist from the first moment of a node's start. */
public final class EarlyMetrics {
  private EarlyMetrics() {}

  /**
   * Returns the metrics for the broker state and for the idle ratios of network and request
   * threads.
   */
  public static List<NodeMetric> of(World world, NodeWatch watch) {
    IdleProcessors idle = new IdleProcessors(world.clock());
    String meaning = "Share of the processors that the node left idle within the last two minutes.";
    return List.of(
        new NodeMetric(
            new KafkaName("server", "KafkaServer", "BrokerState"),
            BeanKind.Gauge.BYTE,
            "1 while the node starts, 3 while it serves, 6 while it stops.",
            () ->
                switch (watch.state().stage()) {
                  case STARTS -> 1;
                  case SERVES -> 3;
                  case STOPS -> 6;
                }),
        new NodeMetric(
            new KafkaName("network", "SocketServer", "NetworkProcessorAvgIdlePercent"),
            BeanKind.Gauge.DOUBLE,
            meaning,
            idle::share),
        new NodeMetric(
            new KafkaName("server", "KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent"),
            new BeanKind.Meter("percent", TimeUnit.NANOSECONDS, idle::idleNanos),
            meaning,
            idle::share));
  }

  /**
   * Measures idle CPU time, as the substitute for Kafka's idle ratio of request handler threads. A
   * node starts threads for each connection, so only a lack of CPU can keep requests waiting.
   */
  private static final class IdleProcessors {
    private final Clock clock;
    private final WindowBaseline<Long> recentIdleNanos;
    private final ReentrantLock lock = new ReentrantLock();

    // These four fields are guarded by lock.
    private long readAtNanos;
    private long cpuNanos;
    private long unusedNanos;
    private long idleNanos;

    IdleProcessors(Clock clock) {
      this.clock = clock;
      recentIdleNanos = new WindowBaseline<>(clock::nanoTime);
      readAtNanos = clock.nanoTime();
      cpuNanos = ProcessMetrics.cpuNanos();
      var _ = recentIdleNanos.recordAndGetBaseline(0L);
    }

    /** The time that an average processor has been idle. Only grows. */
    long idleNanos() {
      lock.lock();
      try {
        long nowNanos = clock.nanoTime();
        long cpuNowNanos = ProcessMetrics.cpuNanos();
        // A container's number of processors may change.
        long busyNanos = (cpuNowNanos - cpuNanos) / Runtime.getRuntime().availableProcessors();
        unusedNanos += nowNanos - readAtNanos - busyNanos;
        readAtNanos = nowNanos;
        cpuNanos = cpuNowNanos;
        // The system counts processor time in steps, which may be longer than the time between two
        // calls.
        idleNanos = Math.max(idleNanos, unusedNanos);
        return idleNanos;
      } finally {
        lock.unlock();
      }
    }

    double share() {
      lock.lock();
      try {
        long now = idleNanos();
        WindowBaseline.Reading<Long> before = recentIdleNanos.recordAndGetBaseline(now);
        double elapsedNanos = clock.nanoTime() - before.atNanos();
        return elapsedNanos > 0 ? Math.clamp((now - before.value()) / elapsedNanos, 0, 1) : 1;
      } finally {
        lock.unlock();
      }
    }
  }
}
