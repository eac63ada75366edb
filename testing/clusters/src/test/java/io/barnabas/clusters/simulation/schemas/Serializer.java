package io.barnabas.clusters.simulation.schemas;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.schemas.SchemaIds.Kept;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Registers schemas at any node, looks them up, and writes records that name them. */
final class Serializer implements Runnable {
  private final Simulation run;
  private final SchemaIds ids;
  private final Client client;
  private final RegistryClient registry;
  private final Set<String> topics = new HashSet<>();
  private long registeredNanos = Long.MIN_VALUE;
  private final boolean forgesIds;
  private int sent;

  Serializer(Simulation run, SchemaIds ids, String name) {
    this.run = run;
    this.ids = ids;
    // Not in each seed, because the warning about its refusals takes long to end.
    forgesIds = run.plan().has("unknown schema IDs", 25);
    client = new Client(run, name);
    registry = RegistryClient.patient(client);
  }

  String name() {
    return client.name();
  }

  /** Those that have taken its records. */
  Set<String> topics() {
    return topics;
  }

  boolean hasRegisteredSince(long nanos) {
    return registeredNanos > nanos;
  }

  @Override
  public void run() {
    while (!run.isOver()) {
      step();
      // Once it has shown that the registry goes on, more would only cost time.
      client.rest(run.nodes().isHealed() && hasRegisteredSince(run.peaceNanos()) ? 400 : 100);
    }
    client.close();
  }

  private void step() {
    List<Kept> kept = ids.kept();
    switch (kept.isEmpty() ? 0 : run.below(6)) {
      case 0, 1 -> registerAndWrite();
      case 2 -> registerFresh(RegistryFeature.passingSubject(run), ids.fresh());
      case 3 -> {
        String text = kept.getLast().text();
        registry
            .register(RegistryFeature.passingSubject(run), text)
            .ifPresent(id -> ids.note(id, text));
      }
      case 4 -> {
        int id = 1 + run.below(ids.count() + 3);
        registry
            .send("GET", "/schemas/ids/%s/schema".formatted(id), "")
            .filter(response -> response.status() == 200)
            .ifPresent(response -> ids.note(id, response.body()));
      }
      default -> ids.confirm(kept.getLast(), registry);
    }
  }

  private Optional<Integer> registerFresh(String subject, String text) {
    long beginNanos = run.now();
    Optional<Integer> id = registry.register(subject, text);
    if (id.isPresent()) {
      ids.note(id.get(), text);
      registeredNanos = beginNanos;
      boolean isNodeAway = run.nodes().running().size() < run.nodes().ids().size();
      run.count("schema IDs while a node was away", isNodeAway ? 1 : 0);
    }
    return id;
  }

  private void registerAndWrite() {
    String subject = RegistryFeature.CHECKED + "-value";
    String text = ids.fresh();
    Optional<Kept> version = registerFresh(subject, text).map(id -> new Kept(subject, text, id));
    if (version.isPresent()) {
      ids.keep(version.get());
      Kept unknown = new Kept(subject, text, Integer.MAX_VALUE);
      if (forgesIds
          && !run.nodes().isHealed()
          && send(RegistryFeature.CHECKED, unknown) == Errors.NONE) {
        throw new AssertionError("an unknown schema ID is accepted: by " + name());
      }
      write(
          run.below(2) == 0 ? RegistryFeature.CHECKED : run.anyOf(run.shared()).name(),
          version.get());
    }
  }

  /** The partition's leader may not have read the version yet, and must not refuse it for good. */
  private void write(String topic, Kept version) {
    Errors error = send(topic, version);
    if (error == Errors.INVALID_RECORD) {
      throw new AssertionError(
          "a registered schema is refused: %s by %s".formatted(version, topic));
    } else if (error == Errors.NONE) {
      topics.add(topic);
      run.count("records with checked schema IDs", topic.equals(RegistryFeature.CHECKED) ? 1 : 0);
    }
  }

  private Errors send(String topic, Kept version) {
    String name = name() + "-" + sent++;
    run.history().announce(name);
    run.history().add(new History.Unique(name));
    return run.leader(topic, 0)
        .flatMap(node -> client.ask(node, ApiKeys.PRODUCE, 12, request(topic, name, version)))
        .map(response -> ((ProduceResponseData) response).responses().iterator().next())
        .map(result -> Errors.forCode(result.partitionResponses().getFirst().errorCode()))
        .orElse(Errors.REQUEST_TIMED_OUT);
  }

  private ProduceRequestData request(String topic, String name, Kept version) {
    Header[] headers = {
      new RecordHeader("__value_schema_id", ByteBuffer.allocate(5).putInt(1, version.id()).array())
    };
    long nowMs = run.world().clock().wallTimeMillis();
    var record = new SimpleRecord(nowMs, Utils.utf8(name), Utils.utf8(name), headers);
    var data = new TopicProduceData().setName(topic);
    data.partitionData()
        .add(
            new PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(Compression.NONE, record)));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Client.TIMEOUT_MS);
    request.topicData().add(data);
    return request;
  }
}
