package io.barnabas.bench.node;

import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.meter.MetricsPage;
import io.barnabas.bench.meter.ProcessClock;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Results;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * How long a scrape of Barnabas's metrics takes with very many partitions, and whether a producer
 * waits longer meanwhile. Each shape of the topics gets a node of its own.
 */
public final class ScrapeMeasure implements FreshMeasure {
  private static final List<Integer> PARTITIONS_PER_TOPIC = List.of(1_000, 1);
  private static final int SCRAPES = 20;

  /** Prometheus asks for gzip. */
  private static final String GZIP = "gzip";

  private static final String PLAIN = "identity";
  private static final int SCRAPE_PAUSE_MS = 500;
  private static final String PACED_TOPIC = "paced";
  private static final int PACED_PARTITIONS = 6;

  @Override
  public String name() {
    return "scrape";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    for (int perTopic : PARTITIONS_PER_TOPIC) {
      MetricsPage page = MetricsPage.onFreePort();
      Map<String, String> settings = Map.of("http.listener", page.listener());
      try (Trial trial = Trial.start(turn, "topics-of-" + perTopic, settings)) {
        UsedTopics topics =
            new UsedTopics(Math.ceilDiv(turn.sizes().veryManyPartitions(), perTopic), perTopic);
        topics.create(trial);
        trial.createTopic(PACED_TOPIC, PACED_PARTITIONS, Map.of());
        // The node fsyncs and closes the files of idle partitions meanwhile.
        Thread.sleep(turn.sizes().idleSeconds() * 1_000L);
        String shape = "%s partitions in topics of %s".formatted(topics.partitions(), perTopic);
        scrapes(trial, page, shape);
        requireWhole(page, topics.partitions());
        producer(trial, page, shape);
      }
    }
  }

  private static void scrapes(Trial trial, MetricsPage page, String shape) throws IOException {
    page.prepare();
    trial.add(shape + ", first scrape: ms", page.scrape(GZIP).nanos() / 1e6);
    for (String encoding : List.of(GZIP, PLAIN)) {
      List<Double> ms = new ArrayList<>();
      long bytes = 0;
      long cpuNanos = ProcessClock.cpuNanos(trial.broker().pid());
      for (int i = 0; i < SCRAPES; i++) {
        MetricsPage.Scrape scrape = page.scrape(encoding);
        ms.add(scrape.nanos() / 1e6);
        bytes = scrape.bytes();
      }
      cpuNanos = ProcessClock.cpuNanos(trial.broker().pid()) - cpuNanos;
      String figure = shape + ", scrape that accepts " + encoding;
      trial.add(figure + ": median, ms", Results.median(ms));
      trial.add(figure + ": longest, ms", Collections.max(ms));
      trial.add(figure + ": broker CPU, ms", cpuNanos / 1e6 / SCRAPES);
      trial.add(figure + ": MB", bytes / 1e6);
    }
  }

  /** A page that leaves out partitions or groups would be quick for the wrong reason. */
  private static void requireWhole(MetricsPage page, int partitions) throws IOException {
    List<String> lines = page.lines();
    for (String metric : List.of("kafka_log_log_logendoffset{", "kafka_consumergroup_lag{")) {
      long samples = lines.stream().filter(line -> line.startsWith(metric)).count();
      if (samples < partitions) {
        throw new IOException("only " + samples + " lines of the page begin with " + metric);
      }
    }
  }

  private static void producer(Trial trial, MetricsPage page, String shape) throws Exception {
    // This load only warms up the node and the client.
    produce(trial, (figure, value) -> {}, shape);
    produce(trial, trial, shape + ", 5000/s of 1000 B, no scrapes");
    CountDownLatch done = new CountDownLatch(1);
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Integer> scrapes = thread.submit(() -> scrapeUntil(done, page));
      try {
        produce(trial, trial, shape + ", 5000/s of 1000 B, with scrapes");
      } finally {
        done.countDown();
      }
      trial.add(shape + ", scrapes meanwhile", scrapes.get());
    }
  }

  private static int scrapeUntil(CountDownLatch done, MetricsPage page) throws Exception {
    int count = 0;
    while (!done.await(SCRAPE_PAUSE_MS, TimeUnit.MILLISECONDS)) {
      var _ = page.scrape(GZIP);
      count++;
    }
    return count;
  }

  private static void produce(Trial trial, Figures figures, String figure) throws Exception {
    int warmUp = PacedProducer.PER_SECOND / 2;
    int records = warmUp + trial.sizes().fixedRateSeconds() * PacedProducer.PER_SECOND / 3;
    Latencies latencies =
        PacedProducer.run(trial.client().settings(), PACED_TOPIC, PACED_PARTITIONS, records);
    latencies.report(figures, figure, warmUp);
    figures.add(figure + ": longest, ms", latencies.longestNanos(warmUp) / 1e6);
  }
}
