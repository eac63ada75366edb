package io.barnabas.bench.node;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.meter.LiveHeap;
import io.barnabas.bench.meter.MetricsPage;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Trial;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * How long the console's search through a whole topic takes, how much heap the node needs
 * meanwhile, and whether a producer waits longer.
 */
public final class SearchMeasure implements FreshMeasure {
  private static final String TOPIC = "searched";
  private static final String PACED_TOPIC = "paced";
  private static final int PARTITIONS = 6;
  private static final int HEAP_SAMPLES = 5;
  private static final double MIB = 1 << 20;

  /** Only the last record has this id, and it is the last field. */
  private static final String WANTED = "9007199254740993";

  private static final String TEXT = "\"contains\":[\"" + WANTED + "\"]";
  private static final String FIELD = "\"field\":[\"customer.id=" + WANTED + "\"]";
  private static final String ITEM =
      "{\"sku\":\"A-20481\",\"count\":3,\"note\":\"leave at door\"},";
  private static final int ITEMS = 19;

  /** A load that runs beside searches. */
  private interface Load {
    void run() throws Exception;
  }

  @Override
  public String name() {
    return "search";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    String console = MetricsPage.onFreePort().listener();
    try (Trial trial = Trial.start(turn, "node", Map.of("http.listener", console));
        HttpClient http = HttpClient.newHttpClient()) {
      trial.createEmptyTopic(TOPIC, PARTITIONS);
      trial.createTopic(PACED_TOPIC, PARTITIONS, Map.of());
      Searcher searcher = new Searcher(http, console, fill(trial));
      String size = turn.sizes().rawMiB() + " MiB of JSON";
      trial.add("live heap before a search: MiB", LiveHeap.bytes(List.of(trial.broker())) / MIB);
      trial.add(size + ", first search for a text: s", searcher.seconds(TEXT));
      trial.add(size + ", search for a text: s", searcher.seconds(TEXT));
      trial.add(
          size + ", search for a text, newest first: s",
          searcher.seconds(TEXT + ",\"order\":\"NEWEST_FIRST\""));
      trial.add(size + ", search for a field: s", searcher.seconds(FIELD));
      whileSearching(searcher, () -> sampleHeap(trial));
      // This load only warms up the node and the client.
      produce(trial, (_, _) -> {}, "");
      produce(trial, trial, "5000/s of 1000 B, no search");
      whileSearching(searcher, () -> produce(trial, trial, "5000/s of 1000 B, while searching"));
    }
  }

  /** Returns the number of records, which have about 1,000 bytes each. */
  private static long fill(Trial trial) throws Exception {
    long records = trial.sizes().rawRecords(PacedProducer.RECORD_BYTES);
    Map<String, Object> config = new HashMap<>(trial.client().settings());
    config.putAll(Map.of("batch.size", 1 << 17, "linger.ms", 20));
    String start = "{\"items\":[" + ITEM.repeat(ITEMS) + "{}],\"customer\":{\"id\":";
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (long i = 1; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, "order-" + i, start + i + "}}"));
      }
      producer.send(new ProducerRecord<>(TOPIC, "order-0", start + WANTED + "}}")).get();
    }
    return records;
  }

  private static void whileSearching(Searcher searcher, Load load) throws Exception {
    AtomicBoolean goOn = new AtomicBoolean(true);
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> searches =
          thread.submit(() -> {
            while (goOn.get()) {
              var _ = searcher.seconds(TEXT);
            }
            return null;
          });
      try {
        load.run();
      } finally {
        goOn.set(false);
      }
      searches.get();
    }
  }

  private static void sampleHeap(Trial trial) throws Exception {
    long most = 0;
    for (int i = 0; i < HEAP_SAMPLES; i++) {
      most = Math.max(most, LiveHeap.bytes(List.of(trial.broker())));
    }
    trial.add("live heap while searching, most of " + HEAP_SAMPLES + ": MiB", most / MIB);
    trial.add("resident while searching: MiB", ProcessUsage.of(trial.broker().pid()).residentMiB());
  }

  private static void produce(Trial trial, Figures figures, String figure) throws Exception {
    int warmUp = PacedProducer.PER_SECOND / 2;
    int records = warmUp + trial.sizes().fixedRateSeconds() * PacedProducer.PER_SECOND;
    Latencies latencies =
        PacedProducer.run(trial.client().settings(), PACED_TOPIC, PARTITIONS, records);
    latencies.report(figures, figure, warmUp);
  }

  private record Searcher(HttpClient http, String console, long records) {
    /** Searches to the end. A search that misses records would be quick for the wrong reason. */
    double seconds(String filter) throws IOException, InterruptedException {
      long beganNanos = System.nanoTime();
      int matches = 0;
      Map<String, String> page = Map.of();
      do {
        String cursor =
            page.containsKey("cursor") ? ",\"cursor\":\"" + page.get("cursor") + "\"" : "";
        page = call("{" + filter + cursor + "}");
        matches += page.containsKey("offset") ? 1 : 0;
      } while (page.containsKey("cursor"));
      if (matches != 1 || !Long.toString(records).equals(page.get("records"))) {
        throw new IOException("the search has " + matches + " matches, and ends with " + page);
      }
      return (System.nanoTime() - beganNanos) / 1e9;
    }

    /** The strings of the response, at any depth, by their keys. */
    private Map<String, String> call(String body) throws IOException, InterruptedException {
      HttpRequest request =
          HttpRequest.newBuilder(
                  URI.create(console + "/api/v1/topics/" + TOPIC + "/records/search"))
              .header("X-Barnabas-Request", "1")
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build();
      Map<String, String> strings = new HashMap<>();
      String response = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
      try (JsonParser json = new JsonFactory().createParser(response)) {
        while (json.nextToken() != null) {
          if (json.hasToken(JsonToken.VALUE_STRING)) {
            strings.put(json.currentName(), json.getText());
          }
        }
      }
      return strings;
    }
  }
}
