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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The cost of {@code value.schema.validation=refuse}. The raw client writes to a topic with it and
 * to one without in turn, so the broker sets the rate, and a slowdown of the machine affects both.
 */
public final class ValidationMeasure implements FreshMeasure {
  private static final List<String> MODES = List.of("off", "refuse");
  private static final int WARM_ROUNDS = 3;
  private static final int ROUNDS = 15;
  private static final int BATCH_BYTES = 16_384;
  private static final int PARTITIONS = 6;
  private static final int LIMIT_SECONDS = 20;

  private record Round(double recordsPerSecond, double cpuNanosPerRecord) {}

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
      try (RegistryClient client = new RegistryClient(port)) {
        String body = "{\"schema\":\"\\\"bytes\\\"\"}";
        Until.holds(
            "the schema is registered",
            () -> client.send("POST /subjects/refuse-value/versions", body) == 200);
      }
      for (String mode : MODES) {
        Map<String, String> configs = Map.of("value.schema.validation", mode);
        trial
            .broker()
            .clients()
            .createTopic(new NewTopic(mode, PARTITIONS, (short) 1).configs(configs));
        FirstRecord.awaitLeaders(trial.client(), mode, PARTITIONS);
      }
      compare(trial, 1_000, Compression.NONE);
      compare(trial, 100, Compression.NONE);
      compare(trial, 100, Compression.lz4().build());
    }
  }

  private static void compare(Trial trial, int recordBytes, Compression codec) throws IOException {
    List<Double> rates = new ArrayList<>();
    List<Double> costs = new ArrayList<>();
    List<Double> added = new ArrayList<>();
    for (int i = -WARM_ROUNDS; i < ROUNDS; i++) {
      Map<String, Round> rounds = new HashMap<>();
      for (String mode : i % 2 == 0 ? MODES : MODES.reversed()) {
        rounds.put(mode, round(trial, requests(mode, recordBytes, codec)));
      }
      Round off = Objects.requireNonNull(rounds.get("off"));
      Round on = Objects.requireNonNull(rounds.get("refuse"));
      if (i >= 0) {
        rates.add(100 * on.recordsPerSecond() / off.recordsPerSecond());
        costs.add(100 * on.cpuNanosPerRecord() / off.cpuNanosPerRecord());
        added.add(on.cpuNanosPerRecord() - off.cpuNanosPerRecord());
      }
    }
    String figure =
        "schema validation, %s-byte records, compression %s: ".formatted(recordBytes, codec.type());
    trial.add(figure + "rate, % of that without", Results.median(rates));
    trial.add(figure + "broker CPU, % of that without", Results.median(costs));
    trial.add(figure + "added broker CPU, ns per record", Results.median(added));
  }

  private static Round round(Trial trial, PipelinedProducer.Requests requests) throws IOException {
    long records = trial.sizes().rawRecords(requests.load().recordBytes()) / 16;
    try (RawConnection connection = new RawConnection(trial.client())) {
      long cpuNanos = ProcessClock.cpuNanos(trial.broker().pid());
      PipelinedProducer.Outcome outcome =
          PipelinedProducer.run(connection, requests, records, LIMIT_SECONDS);
      double usedNanos = (double) (ProcessClock.cpuNanos(trial.broker().pid()) - cpuNanos);
      return new Round(outcome.recordsPerSecond(), usedNanos / (double) outcome.records());
    }
  }

  /** Each value has the schema ID 1, and then random letters. */
  private static PipelinedProducer.Requests requests(
      String topic, int recordBytes, Compression codec) {
    var load =
        new PipelinedProducer.Load(topic, PARTITIONS, recordBytes, BATCH_BYTES, (short) -1, 5);
    Random random = new Random(0);
    SimpleRecord[] records = new SimpleRecord[(int) load.recordsPerRequest() / PARTITIONS];
    for (int i = 0; i < records.length; i++) {
      ByteBuffer value = ByteBuffer.allocate(recordBytes).put((byte) 0).putInt(1);
      random.ints(value.remaining(), 'A', 'I').forEach(letter -> value.put((byte) letter));
      records[i] = new SimpleRecord(System.currentTimeMillis(), value.array());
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
