package io.barnabas.queues.deadletter;

import io.barnabas.api.Handler;
import io.barnabas.api.Route;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.batch.RefusedRecordsException;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.net.Call;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.queues.state.DeliveryState;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.StateRange;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** A writer on the smallest heap, with partition 3 of "jobs" as its source. */
final class WriterFixture {
  final DataNode node;
  final Replica source;
  final DeadLetterWriter writer;
  private final NodeSettings settings;
  private final SimulatedDisk disk;

  /** The dead letters that their partition has accepted. */
  final List<Record> letters = new ArrayList<>();

  /** The error for each Produce request, by its number from 1. */
  IntFunction<Errors> refusals = _ -> Errors.NONE;

  int requests;

  interface Body {
    void run(WriterFixture fixture) throws Exception;
  }

  private WriterFixture(ControlNode control, DataNode node) {
    this.node = node;
    disk = (SimulatedDisk) control.world().disk();
    source =
        node.replicas.require(node.topic("jobs", 4, Map.of("max.message.bytes", "9000000")), 3);
    control.install(Route.local(new Produce()));
    writer = new DeadLetterWriter(node.world, control.settings(), node::image, control.client(), 0);
    node.topic("dlq.jobs", 2, Map.of(ShareGroupSettings.TOPIC_OPT_IN, "true"));
    node.apply(List.of(new MetadataRecord.FeatureLevelSet(Features.SHARE_VERSION, (short) 2)));
    settings = control.settings().atStart();
    setGroup(ShareGroupSettings.DEAD_LETTER_TOPIC, "dlq.jobs");
    setGroup(ShareGroupSettings.COPY_RECORD, "true");
  }

  static void run(Body body) {
    ControlNode.run(
        SettingCatalog.of(ShareSettings.ALL),
        control ->
            DataNode.with(control.world(), node -> body.run(new WriterFixture(control, node))));
  }

  static StateRange range(long first, long last, int deliveries, DeadLetterCause cause) {
    return new StateRange(first, last, DeliveryState.ARCHIVING, deliveries, 0, cause);
  }

  void set(ConfigResource.Type type, String resource, String name, String value) {
    node.apply(
        List.of(
            new MetadataRecord.ConfigChanged(
                new ConfigResource(type, resource), name, Optional.of(value))));
  }

  void setGroup(String name, String value) {
    set(ConfigResource.Type.GROUP, "workers", name, value);
  }

  void setTarget(String name, String value) {
    set(ConfigResource.Type.TOPIC, "dlq.jobs", name, value);
  }

  void append(CompressionType codec, SimpleRecord... records) {
    append(source, MemoryRecords.withRecords(Compression.of(codec).build(), records));
  }

  private static void append(Replica replica, MemoryRecords batch) {
    CompletableFuture<Errors> done = new CompletableFuture<>();
    replica.append(batch.buffer(), Origin.CLIENT, Acks.ALL).whenAcknowledged(done::complete);
    done.join().maybeThrow();
  }

  /** Appends a batch with its own offsets, without a look at its records. */
  void copyIn(ByteBuffer batch) throws IOException {
    var _ = source.log().append(batch, new AppendContext(0, Origin.FOLLOWER));
  }

  void corruptSource(long position) throws IOException {
    disk.corrupt(Path.of("/data/jobs-3/00000000000000000000.log"), position, 1);
  }

  long write(StateRange... ranges) {
    return writer.write(
        new SharePartitionKey("workers", source.id().topicId(), 3),
        source,
        ShareGroupConfig.of(settings, node.image(), "workers"),
        List.of(ranges));
  }

  long reject(long first, long last) {
    return write(range(first, last, 1, DeadLetterCause.REJECTED));
  }

  /** The value of a header in each dead letter; "-" where it is missing. */
  List<String> header(String name) {
    return letters.stream()
        .map(letter ->
            Arrays.stream(letter.headers())
                .filter(header -> header.key().equals(name))
                .map(header -> Utils.utf8(header.value()))
                .findFirst()
                .orElse("-"))
        .toList();
  }

  private final class Produce extends Handler<ProduceRequestData> {
    Produce() {
      super(ApiKeys.PRODUCE, 13, 13);
    }

    @Override
    public void handle(ProduceRequestData request, Call call) {
      TopicProduceData topic = request.topicData().iterator().next();
      PartitionProduceData data = topic.partitionData().getFirst();
      PartitionProduceResponse result = new PartitionProduceResponse();
      try {
        (request.acks() == -1 ? refusals.apply(++requests) : Errors.INVALID_REQUIRED_ACKS)
            .maybeThrow();
        MemoryRecords batch = (MemoryRecords) data.records();
        append(node.replicas.require(topic.topicId(), data.index()), batch);
        batch.records().forEach(letters::add);
      } catch (RefusedRecordsException e) {
        result.setErrorCode(e.error().code());
      } catch (ApiException e) {
        result.setErrorCode(Errors.forException(e).code());
      }
      ProduceResponseData response = new ProduceResponseData();
      response.responses().add(new TopicProduceResponse().setPartitionResponses(List.of(result)));
      call.respond(response);
    }
  }
}
