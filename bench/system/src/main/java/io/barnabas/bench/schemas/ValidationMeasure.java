package io.barnabas.bench.schemas;

import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.meter.ProcessClock;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Results;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.Until;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The cost of {@code value.schema.validation=refuse}. The raw client writes to three topics of one
 * warm node in many short turns, so the broker sets the rate, and a slowdown of the machine affects
 * all alike. Two of the topics have no check: their difference shows what the measure can resolve.
 * No topic is fsynced, because waiting for the disk would hide the cost, and add noise.
 */
public final class ValidationMeasure implements FreshMeasure {
  private static final String BASE = "off";
  private static final String CONTROL = "control";
  private static final String CHECKED = "refuse";
  private static final List<String> TOPICS = List.of(BASE, CONTROL, CHECKED);

  /** A turn has this part of the values of a raw load: 2 MiB at full size. */
  private static final int TURNS_PER_LOAD = 512;

  private static final int WARM_ROUNDS = 60;
  private static final int MIN_ROUNDS = 10;
  private static final int BATCH_BYTES = 16_384;
  private static final int PARTITIONS = 6;
  private static final int LIMIT_SECONDS = 20;

  private record Turn(double recordsPerSecond, double cpuNanosPerRecord) {}

  /** How records name their schemas: by so many IDs in turn, unless a header has a GUID. */
  private record Naming(String name, int ids, Optional<UUID> guid) {
    Header[] headers() {
      return guid.stream()
          .map(it -> new RecordHeader("__value_schema_id", bytes(it)))
          .toArray(Header[]::new);
    }

    private static byte[] bytes(UUID guid) {
      return ByteBuffer.allocate(1 + 2 * Long.BYTES)
          .put((byte) 1)
          .putLong(guid.getMostSignificantBits())
          .putLong(guid.getLeastSignificantBits())
          .array();
    }
  }

  @Override
  public String name() {
    return "schema-validation";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    int port = FreePorts.one();
    try (Trial trial = Trial.start(turn, "node", RegistryClient.nodeSettings(port))) {
      UUID guid = register(port);
      for (String topic : TOPICS) {
        Map<String, String> configs =
            Map.of(
                "value.schema.validation",
                topic.equals(CHECKED) ? "refuse" : "off",
                "flush.messages",
                Long.toString(Long.MAX_VALUE));
        trial
            .broker()
            .clients()
            .createTopic(new NewTopic(topic, PARTITIONS, (short) 1).configs(configs));
        FirstRecord.awaitLeaders(trial.client(), topic, PARTITIONS);
      }
      Naming oneId = new Naming("one ID", 1, Optional.empty());
      compare(trial, 1_000, Compression.NONE, oneId);
      compare(trial, 100, Compression.NONE, oneId);
      compare(trial, 100, Compression.lz4().build(), oneId);
      compare(trial, 100, Compression.NONE, new Naming("two IDs in turn", 2, Optional.empty()));
      compare(trial, 100, Compression.NONE, new Naming("a GUID in a header", 1, Optional.of(guid)));
    }
  }

  /** Registers the IDs 1 and 2, and returns the GUID of the first. */
  private static UUID register(int port) throws IOException, InterruptedException {
    try (RegistryClient client = new RegistryClient(port)) {
      String versions = "POST /subjects/refuse-value/versions";
      Until.holds(
          "the schema is registered",
          () -> client.send(versions, "{\"schema\":\"\\\"bytes\\\"\"}").status() == 200);
      var _ = client.expectSuccess(versions, "{\"schema\":\"\\\"string\\\"\"}");
      String first = client.expectSuccess("GET /subjects/refuse-value/versions/1", "");
      return UUID.fromString(first.replaceFirst(".*\"guid\":\"([^\"]*).*", "$1"));
    }
  }

  private static void compare(Trial trial, int recordBytes, Compression codec, Naming naming)
      throws IOException {
    Map<String, PipelinedProducer.Requests> requests = new HashMap<>();
    TOPICS.forEach(topic -> requests.put(topic, requests(topic, recordBytes, codec, naming)));
    Map<String, List<Turn>> turns = new HashMap<>();
    List<String> order = new ArrayList<>(TOPICS);
    Random random = new Random(0);
    try (RawConnection connection = new RawConnection(trial.client())) {
      for (int round = -WARM_ROUNDS;
          round < Math.max(MIN_ROUNDS, trial.sizes().rawMiB() / 5);
          round++) {
        Collections.shuffle(order, random);
        for (String topic : order) {
          Turn turn = turn(trial, connection, Objects.requireNonNull(requests.get(topic)));
          if (round >= 0) {
            turns.computeIfAbsent(topic, _ -> new ArrayList<>()).add(turn);
          }
        }
      }
    }
    String figure =
        "schema validation, %s-byte records, %s, compression %s: "
            .formatted(recordBytes, naming.name(), codec.type());
    List<Double> rates = percents(turns, CHECKED, Turn::recordsPerSecond);
    trial.add(figure + "rate, % of that without", Results.median(rates));
    trial.add(figure + "rate, margin of error in %", margin(rates));
    trial.add(
        figure + "rate of another topic without, %",
        Results.median(percents(turns, CONTROL, Turn::recordsPerSecond)));
    trial.add(
        figure + "broker CPU, % of that without",
        Results.median(percents(turns, CHECKED, Turn::cpuNanosPerRecord)));
  }

  /** For each round, a topic's figure against the base's. Sorted. */
  private static List<Double> percents(
      Map<String, List<Turn>> turns, String topic, ToDoubleFunction<Turn> figure) {
    List<Turn> base = Objects.requireNonNull(turns.get(BASE));
    List<Turn> other = Objects.requireNonNull(turns.get(topic));
    return IntStream.range(0, base.size())
        .mapToObj(i -> 100 * figure.applyAsDouble(other.get(i)) / figure.applyAsDouble(base.get(i)))
        .sorted()
        .toList();
  }

  /** Half the median's confidence interval of 95 %, which spans two standard errors of its rank. */
  private static double margin(List<Double> sorted) {
    int ranks = (int) Math.ceil(Math.sqrt(sorted.size()));
    return (sorted.get(sorted.size() / 2 + ranks) - sorted.get(sorted.size() / 2 - ranks)) / 2;
  }

  private static Turn turn(
      Trial trial, RawConnection connection, PipelinedProducer.Requests requests)
      throws IOException {
    long records = trial.sizes().rawRecords(requests.load().recordBytes()) / TURNS_PER_LOAD;
    long cpuNanos = ProcessClock.cpuNanos(trial.broker().pid());
    PipelinedProducer.Outcome outcome =
        PipelinedProducer.run(connection, requests, records, LIMIT_SECONDS);
    double usedNanos = (double) (ProcessClock.cpuNanos(trial.broker().pid()) - cpuNanos);
    return new Turn(outcome.recordsPerSecond(), usedNanos / (double) outcome.records());
  }

  /** Each value has a schema ID, and then random letters. */
  private static PipelinedProducer.Requests requests(
      String topic, int recordBytes, Compression codec, Naming naming) {
    var load =
        new PipelinedProducer.Load(topic, PARTITIONS, recordBytes, BATCH_BYTES, (short) -1, 5);
    Random random = new Random(0);
    SimpleRecord[] records = new SimpleRecord[(int) load.recordsPerRequest() / PARTITIONS];
    for (int i = 0; i < records.length; i++) {
      ByteBuffer value =
          ByteBuffer.allocate(recordBytes).put((byte) 0).putInt(1 + i % naming.ids());
      random.ints(value.remaining(), 'A', 'I').forEach(letter -> value.put((byte) letter));
      records[i] =
          new SimpleRecord(System.currentTimeMillis(), null, value.array(), naming.headers());
    }
    ProduceRequestData request = PipelinedProducer.request(load);
    request
        .topicData()
        .forEach(
            each ->
                each.partitionData()
                    .forEach(
                        partition ->
                            partition.setRecords(MemoryRecords.withRecords(codec, records))));
    return new PipelinedProducer.Requests(
        load, List.of(RawConnection.frame(ApiKeys.PRODUCE, PipelinedProducer.VERSION, request)));
  }
}
