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
import io.barnabas.harness.Configs;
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
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The cost of {@code value.schema.validation=refuse}. The raw client writes to three topics of one
 * warm node in many short turns, so the broker sets the rate, and a slowdown of the machine affects
 * all alike. Two of the topics have no check: their difference shows what the measure can resolve.
 * Kafka's Java producer repeats the dearest cases. Only the last is fsynced, because waiting for
 * the disk would hide the cost, and add noise.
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

  private record Turn(double recordsPerSecond, double cpuNanosPerRecord) {}

  private interface Writer {
    Turn writeTo(String topic) throws Exception;
  }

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
      Naming twoIds = new Naming("two IDs in turn", 2, Optional.empty());
      Naming header = new Naming("a GUID in a header", 1, Optional.of(guid));
      compareRaw(trial, 1_000, Compression.NONE, oneId);
      compareRaw(trial, 100, Compression.lz4().build(), oneId);
      for (Naming naming : List.of(oneId, twoIds, header)) {
        compareRaw(trial, 100, Compression.NONE, naming);
      }
      compareJava(trial, twoIds, "no fsync");
      compareJava(trial, header, "no fsync");
      fsyncEachRecord(trial);
      compareJava(trial, header, "fsync");
    }
  }

  private static void fsyncEachRecord(Trial trial) throws Exception {
    try (Admin admin = trial.broker().clients().admin()) {
      for (String topic : TOPICS) {
        Configs.set(admin, ConfigResource.Type.TOPIC, topic, Map.of("flush.messages", "1"));
      }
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

  private static void compareRaw(Trial trial, int recordBytes, Compression codec, Naming naming)
      throws Exception {
    Map<String, ByteBuffer> requests = new HashMap<>();
    TOPICS.forEach(topic -> requests.put(topic, request(topic, recordBytes, codec, naming)));
    try (RawConnection connection = new RawConnection(trial.client())) {
      compare(
          trial,
          "%s-byte records, %s, compression %s".formatted(recordBytes, naming.name(), codec.type()),
          topic ->
              turn(trial, connection, Objects.requireNonNull(requests.get(topic)), recordBytes));
    }
  }

  private static void compareJava(Trial trial, Naming naming, String durability) throws Exception {
    List<byte[]> values = values(100, naming.ids(), naming);
    List<Header> headers = List.of(naming.headers());
    long records = trial.sizes().rawRecords(100) / TURNS_PER_LOAD;
    try (var producer = trial.broker().clients().producer(Map.of("linger.ms", 5))) {
      compare(
          trial,
          "Java producer, 100-byte records, %s, %s".formatted(naming.name(), durability),
          topic -> {
            long cpuNanos = ProcessClock.cpuNanos(trial.broker().pid());
            long beganNanos = System.nanoTime();
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
              byte[] value = values.get(i % values.size());
              sent.add(
                  producer.send(new ProducerRecord<>(topic, null, null, null, value, headers)));
            }
            producer.flush();
            double seconds = (double) (System.nanoTime() - beganNanos) / 1e9;
            double usedNanos = (double) (ProcessClock.cpuNanos(trial.broker().pid()) - cpuNanos);
            for (Future<RecordMetadata> each : sent) {
              each.get();
            }
            return new Turn((double) records / seconds, usedNanos / (double) records);
          });
    }
  }

  private static void compare(Trial trial, String load, Writer writer) throws Exception {
    Map<String, List<Turn>> turns = new HashMap<>();
    List<String> order = new ArrayList<>(TOPICS);
    Random random = new Random(0);
    for (int round = -WARM_ROUNDS;
        round < Math.max(MIN_ROUNDS, trial.sizes().rawMiB() / 5);
        round++) {
      Collections.shuffle(order, random);
      for (String topic : order) {
        Turn turn = writer.writeTo(topic);
        if (round >= 0) {
          turns.computeIfAbsent(topic, _ -> new ArrayList<>()).add(turn);
        }
      }
    }
    String figure = "schema validation, " + load + ": ";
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
      Trial trial, RawConnection connection, ByteBuffer request, int recordBytes)
      throws IOException {
    long perRequest = (long) recordsPerBatch(recordBytes) * PARTITIONS;
    long requests =
        Math.ceilDiv(trial.sizes().rawRecords(recordBytes) / TURNS_PER_LOAD, perRequest);
    long cpuNanos = ProcessClock.cpuNanos(trial.broker().pid());
    long beganNanos = System.nanoTime();
    PipelinedProducer.repeat(connection, request, requests);
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    double usedNanos = (double) (ProcessClock.cpuNanos(trial.broker().pid()) - cpuNanos);
    double records = (double) (requests * perRequest);
    return new Turn(records / seconds, usedNanos / records);
  }

  private static int recordsPerBatch(int recordBytes) {
    return BATCH_BYTES / (recordBytes + 10);
  }

  /** Each has a schema ID, and then random letters. */
  private static List<byte[]> values(int recordBytes, int count, Naming naming) {
    Random random = new Random(0);
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ByteBuffer value =
          ByteBuffer.allocate(recordBytes).put((byte) 0).putInt(1 + i % naming.ids());
      random.ints(value.remaining(), 'A', 'I').forEach(letter -> value.put((byte) letter));
      values.add(value.array());
    }
    return values;
  }

  private static ByteBuffer request(
      String topic, int recordBytes, Compression codec, Naming naming) {
    SimpleRecord[] records =
        values(recordBytes, recordsPerBatch(recordBytes), naming).stream()
            .map(it -> new SimpleRecord(System.currentTimeMillis(), null, it, naming.headers()))
            .toArray(SimpleRecord[]::new);
    return PipelinedProducer.frame(topic, PARTITIONS, MemoryRecords.withRecords(codec, records));
  }
}
