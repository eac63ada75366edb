package io.barnabas.api.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Feature;
import io.barnabas.api.Route;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.ApiHandler;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The replicas of node 1 on a log directory, led by whatever image a test makes. */
public final class DataNode {
  /** The versions that name topics by id, the newest of all. */
  public static final int PRODUCE = 13;

  public static final int FETCH = 18;

  public final TrackedWorld world;
  public final Replicas replicas;
  public final FakeCoordinator coordinator = new FakeCoordinator();
  private final Map<ApiKeys, ApiHandler<?>> handlers = new EnumMap<>(ApiKeys.class);
  private final LogDirectory directory;
  private volatile ClusterImage image = ClusterImage.empty("cluster");

  private DataNode(World plain) throws IOException {
    world = new TrackedWorld(plain);
    // So that a file's fsynced bytes tell what may be acknowledged.
    LogDirectoryOptions options = LogDirectoryOptions.defaults().withJournal(JournalOptions.NONE);
    directory = LogDirectory.open(world, Path.of("/data"), options);
    replicas =
        new Replicas(world, LogDirectories.of(directory), 1, _ -> Map.of(), ReplicaLinks.none());
    apply(
        List.of(
            new MetadataRecord.BrokerRegistered(broker(1, "one")),
            new MetadataRecord.BrokerRegistered(broker(2, "two"))));
  }

  /** What a test does with a node. */
  @FunctionalInterface
  public interface Body {
    void run(DataNode node) throws Exception;
  }

  /** Runs a test on a new node; in the end all files must be closed. */
  public static void with(World world, Body body) throws Exception {
    DataNode node = new DataNode(world);
    body.run(node);
    node.replicas.close();
    node.directory.close();
    assertThat(node.world.openFiles()).as("open files").isZero();
  }

  private static MetadataRecord.BrokerImage broker(int id, String host) {
    return new MetadataRecord.BrokerImage(
        id,
        1,
        new Uuid(0, id),
        Optional.of("rack-" + host),
        List.of(new MetadataRecord.Endpoint("PLAINTEXT", "PLAINTEXT", host, 9092)));
  }

  /** Serves the APIs of a feature, which is not started. */
  public void install(Feature feature) {
    feature.routes().forEach(this::install);
  }

  private <Q extends ApiMessage> void install(Route<Q> route) {
    handlers.put(route.handler().api(), route.arrival().apply(route.handler()));
  }

  /** The handler of an installed API, without the pipeline's steps. */
  @SuppressWarnings("unchecked")
  public ApiHandler<ApiMessage> handler(ApiKeys api) {
    return (ApiHandler<ApiMessage>) Objects.requireNonNull(handlers.get(api));
  }

  /** Closes the logs under their replicas, which keep their roles. */
  public void closeLogs() throws IOException {
    directory.close();
  }

  public ClusterImage image() {
    return image;
  }

  public void apply(List<MetadataRecord> records) {
    image = image.apply(records);
    replicas.reconcile(image).join();
  }

  /** Gives the handlers another image than the replicas have. */
  public void showHandlers(ClusterImage other) {
    image = other;
  }

  public static PartitionImage led(int leader, int epoch) {
    return new PartitionImage(List.of(leader, 3 - leader), List.of(leader), leader, epoch, epoch);
  }

  /** A new topic, all partitions led here. */
  public Uuid topic(String name, int partitions, Map<String, String> settings) {
    Uuid id = new Uuid(name.hashCode(), 5);
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.TopicCreated(name, id));
    for (int i = 0; i < partitions; i++) {
      records.add(new MetadataRecord.PartitionAdded(id, i, led(1, 0)));
    }
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
    settings.forEach((key, value) ->
        records.add(new MetadataRecord.ConfigChanged(resource, key, Optional.of(value))));
    apply(records);
    return id;
  }

  public ProduceResponseData produce(ProduceRequestData request, int version) {
    FakeCall call = new FakeCall(version);
    handler(ApiKeys.PRODUCE).handle(request, call);
    return call.await(ProduceResponseData.class);
  }

  /** Appends one batch with acks=all and waits for it. */
  public long append(Uuid topic, int partition, String... values) {
    ProduceRequestData request = Wire.produce(topic, partition, Wire.batch(values));
    ProduceResponseData.PartitionProduceResponse response = Wire.only(produce(request, PRODUCE));
    assertThat(response.errorCode()).isZero();
    return response.baseOffset();
  }

  public FetchResponseData fetch(FetchRequestData request) {
    return startFetch(request).await(FetchResponseData.class);
  }

  public FakeCall startFetch(FetchRequestData request) {
    FakeCall call = new FakeCall(FETCH);
    handler(ApiKeys.FETCH).handle(request, call);
    return call;
  }
}
