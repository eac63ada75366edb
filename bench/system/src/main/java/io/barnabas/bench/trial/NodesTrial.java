package io.barnabas.bench.trial;

import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.Offsets;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * One contender's turn on one node or on three.
 *
 * @param nodes the running nodes; the last one was the active controller after the start
 * @param turn names the contender and takes the values
 */
public record NodesTrial(List<BrokerProcess> nodes, Topics topics, ContenderTurn turn)
    implements Figures, AutoCloseable {
  public static final int PARTITIONS = 6;

  /** Creates empty topics with a replica on each node, and waits for their leaders. */
  public interface Topics {
    void create(String name, int partitions) throws IOException, InterruptedException;
  }

  public NodesTrial {
    nodes = List.copyOf(nodes);
  }

  /** Starts the contender on one node or on three, with these settings. */
  public static NodesTrial start(
      ContenderTurn turn, boolean isCluster, Map<String, String> settings) throws Exception {
    if (!isCluster) {
      Trial trial = Trial.start(turn, "node", settings);
      return new NodesTrial(List.of(trial.broker()), trial::createEmptyTopic, turn);
    }
    ClusterProcess cluster =
        turn.startCluster(ClusterTrial.SIZE, _ -> settings, _ -> NodeHost.LOCAL);
    try {
      ClusterTrial trial = new ClusterTrial(cluster, turn);
      trial.awaitAllNodes();
      int controller = trial.activeController();
      List<BrokerProcess> nodes =
          cluster.ids().stream()
              .sorted(Comparator.comparing(id -> id == controller))
              .map(cluster::node)
              .toList();
      return new NodesTrial(nodes, trial::createTopic, turn);
    } catch (IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
  }

  /** Stops the nodes together, as the last one would wait for a quorum. */
  @Override
  public void close() {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.forEach(node -> threads.execute(node::close));
    }
  }

  public boolean isCluster() {
    return nodes.size() > 1;
  }

  public Sizes sizes() {
    return turn.sizes();
  }

  @Override
  public void add(String figure, double value) {
    turn.add((isCluster() ? "three nodes, " : "one node, ") + figure, value);
  }

  /** User and system time of all nodes so far. */
  public double cpuSeconds() throws IOException {
    return ProcessUsage.cpuSeconds(nodes.stream().map(BrokerProcess::pid).toList());
  }

  /**
   * Creates a topic, and waits until its leaders serve. A Kafka broker that refuses a producer's
   * first batch and takes the second never takes the first.
   */
  public void createServedTopic(String name)
      throws IOException, InterruptedException, ExecutionException {
    topics.create(name, PARTITIONS);
    List<TopicPartition> all =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(name, i)).toList();
    try (Admin admin = admin()) {
      var _ = Offsets.of(admin, all, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
    }
  }

  /** The addresses of the nodes that run now. */
  public String bootstrapServers() {
    return nodes.stream()
        .filter(BrokerProcess::isAlive)
        .map(BrokerProcess::bootstrapServers)
        .collect(Collectors.joining(","));
  }

  /** Kafka's Java producer, which the caller closes. */
  public KafkaProducer<byte[], byte[]> producer(Map<String, String> settings) {
    return ClientAccess.open(bootstrapServers()).producer(settings);
  }

  /** Kafka's Java consumer, which reads committed records from the start. The caller closes it. */
  public KafkaConsumer<byte[], byte[]> consumer(Map<String, String> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("isolation.level", "read_committed");
    all.put("auto.offset.reset", "earliest");
    all.put("enable.auto.commit", "false");
    return ClientAccess.open(bootstrapServers()).consumer(all);
  }

  /** Kafka's admin client, which the caller closes. */
  public Admin admin() {
    return ClientAccess.open(bootstrapServers()).admin();
  }
}
