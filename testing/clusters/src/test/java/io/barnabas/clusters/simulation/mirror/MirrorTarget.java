package io.barnabas.clusters.simulation.mirror;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.operator.Leftovers;
import io.barnabas.clusters.simulation.tiering.StoredSegments;
import io.barnabas.clusters.simulation.tiering.TieringCluster;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.clusters.simulation.verdict.Verdicts;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;

/** The second cluster, which mirrors the shared topics of a simulation. */
final class MirrorTarget extends ClusterRun {
  static final String NAME = "move";

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "log.cleaner.backoff.ms", "400",
          "log.cleaner.min.cleanable.ratio", "0");

  private final Simulation source;
  private final boolean tiersCopies;
  private final Operator operator = new Operator(this, new Client(this, "mirror-operator"));
  private final Tools tools = new Tools(this);
  private final Verdicts verdicts = new Verdicts(this, tools);

  private final Leftovers leftovers = new Leftovers(this);
  private final StoredSegments stored = new StoredSegments(this);

  /** The last state of each copy that there ever was, by its id here. */
  private final Map<Uuid, MirrorTopic> copies = new TreeMap<>();

  MirrorTarget(Simulation source) {
    super(source, source.plan().has("a mirror on one node", 35) ? 1 : 3, SETTINGS);
    this.source = source;
    tiersCopies = source.plan().has("tiered copies", 30);
    if (tiersCopies) {
      TieringCluster.STORE.forEach(nodes()::set);
      nodes().set("mirror.remote.storage.enable", "true");
      nodes().set("log.local.retention.bytes", "1");
    }
    if (hasSlowFsyncs()) {
      nodes().set("replica.lag.time.max.ms", "1500");
    }
    nodes().onEntry((_, after, _) -> copies.putAll(after.mirrors().topicsOf(NAME)));
  }

  /** Starts the nodes. */
  @Override
  protected void runAll() {
    startNodes();
  }

  @Override
  public List<String> topics() {
    return source.shared().stream().map(SharedTopic::name).toList();
  }

  @Override
  public void tell(String sentence) {
    source.tell("mirror: " + sentence);
  }

  Operator operator() {
    return operator;
  }

  Tools tools() {
    return tools;
  }

  Verdicts verdicts() {
    return verdicts;
  }

  Map<Uuid, MirrorTopic> copies() {
    return copies;
  }

  /** The present copy of a topic. */
  Optional<MirrorTopic> copy(String topic) {
    ClusterImage image = nodes().newest();
    return image.topicByName(topic).map(it -> image.mirrors().topicsOf(NAME).get(it.id()));
  }

  /** Of the present copies. */
  List<String> readOnly() {
    return topics().stream()
        .filter(it -> copy(it).filter(MirrorTopic::isReadOnly).isPresent())
        .toList();
  }

  boolean tiersCopies() {
    return tiersCopies;
  }

  boolean isTiered(String topic) {
    return "true".equals(setting(this, topic, "remote.storage.enable"));
  }

  static String setting(ClusterRun run, String topic, String name) {
    return run.nodes()
        .newest()
        .configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic))
        .getOrDefault(name, "");
  }

  boolean ask(Operator by, MirrorRequest request) {
    tell(request instanceof MirrorRequest.Create ? "is created" : request.toString());
    var carrier = new AlterPartitionReassignmentsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
    return by.ask(
            anyOf(nodes().ids()),
            request.addTo(carrier),
            AlterPartitionReassignmentsResponseData.class)
        .filter(response -> response.errorCode() == 0)
        .isPresent();
  }

  /** Breaks or mends all links to the source. */
  void connect(boolean isConnected) {
    for (int here : nodes().ids()) {
      for (int there : source.nodes().ids()) {
        if (isConnected) {
          world().heal(Nodes.machine(here), Nodes.machine(there));
        } else {
          world().cut(Nodes.machine(here), Nodes.machine(there));
        }
      }
    }
  }

  List<String> sourceMachines() {
    return source.nodes().ids().stream().map(Nodes::machine).toList();
  }

  /** One of the faults of any cluster, or of the links to the source. */
  boolean fail() {
    Action fault = anyOf(new Faults(this, sourceMachines()).actions());
    tell(fault.name());
    return fault.step().test(operator);
  }

  void heal() {
    nodes().heal(sourceMachines());
    nodes().correctClocks();
  }

  /**
   * Judges its rest, its verdicts and the causes of its events, and ends it.
   *
   * @param wasForced whether the mirror may rightly warn of records that only the source has
   */
  void end(boolean wasForced) {
    connect(true);
    if (wasForced) {
      await(
          "the mirror is deleted",
          () -> {
            ask(operator, new MirrorRequest.Delete(NAME));
            return nodes().newest().mirrors().mirror(NAME).isEmpty();
          });
    }
    awaitNoAlarm();
    leftovers.awaitNone();
    if (tiersCopies) {
      stored.awaitNoOrphans();
    }
    verdicts.awaitQuiet();
    nodes().events().assertSound();
    nodes().ids().forEach(id -> nodes().kill(id, CrashMode.KEEP_ALL));
  }
}
