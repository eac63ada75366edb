package io.barnabas.balancer;

import io.barnabas.balancer.control.Balancer;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.control.ManagedCluster;
import io.barnabas.balancer.moves.QueuePlan;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.balancer.report.ReportedState;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.ClusterDefaults;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.DecisionEvents;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.reports.balancer.BalancerReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A cluster with the real balancer and the controller's real decisions, and with a model in place
 * of brokers, network and quorum: a follower gains a fixed number of bytes each second, and a disk
 * is a sum. That makes a run far cheaper than one of whole simulated nodes.
 */
final class ModelCluster implements ManagedCluster {
  static final String INTERNAL = "__internal";
  static final long MIB = 1 << 20;
  static final long DISK_BYTES = 4_000 * MIB;
  static final long HEAL_AFTER_SECONDS = 12;
  private static final long COPY_BYTES_PER_SECOND = 20 * MIB;

  private record Replica(PartitionId partition, int broker) {}

  private final Random random;
  private final Map<PartitionId, Long> sizes = new HashMap<>();
  private final Map<Replica, Long> copied = new HashMap<>();
  private final Map<Integer, Long> otherFiles = new HashMap<>();
  private final MoveRules rules = new MoveRules();
  private final List<String> warnings = new ArrayList<>();
  private ClusterImage image = ClusterImage.empty("model");
  private ClusterHistory history = ClusterHistory.EMPTY;
  private BalancerSettings.Mode mode = BalancerSettings.Mode.ON;
  private long settleSeconds;
  private Balancer balancer;
  private long seconds;
  private int failuresInHundred;
  private boolean hasHeardAll;

  ModelCluster(long seed) {
    random = new Random(seed);
    image = image.apply(Features.bootstrapRecords(image));
    balancer = new Balancer(this);
  }

  @Override
  public void warn(String sentences) {
    warnings.add(sentences);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  MoveRules rules() {
    return rules;
  }

  // --- what happens to the cluster

  /** Decides an operator's or a broker's command. */
  <A> A submit(Command<A> command) {
    Decision<A> decision = command.decide(image, 1_000 * seconds);
    commit(decision.records());
    rules.disturbed();
    return decision.response();
  }

  void apply(List<MetadataRecord> records) {
    submit((_, _) -> new Decision<>(records, records.size()));
  }

  /** Starts a broker, for the first time or again. */
  void start(int id, Optional<String> rack) {
    RegisterBroker registration =
        new RegisterBroker(
            new RegisterBroker.Identity(
                id,
                new Uuid(id, random.nextLong()),
                rack,
                List.of(),
                List.of(),
                Features.supported()),
            RegisterBroker.StorageReport.of(RegisterBroker.Files.AS_LEFT),
            RegisterBroker.Mode.CLUSTER);
    long epoch = submit(registration).epoch();
    submit(
        new BrokerHeartbeat(
            id, epoch, image.version(), false, false, List.of(), Optional.empty(), List.of()));
  }

  void kill(int id) {
    Cause cause = Cause.of(Cause.Type.CONNECTION_LOST, id);
    long epoch = image.broker(id).orElseThrow().epoch();
    submit(new FenceBrokers(List.of(new FenceBrokers.Incarnation(epoch, cause))));
  }

  /** Creates a topic whose partitions have these replicas, of which some run, and this size. */
  Uuid createTopic(String name, List<List<Integer>> replicas, long sizeBytes) {
    Uuid id = new Uuid(1, random.nextLong());
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.TopicCreated(name, id));
    for (int number = 0; number < replicas.size(); number++) {
      PartitionImage state = new Elections(image).newPartition(replicas.get(number)).orElseThrow();
      records.add(new MetadataRecord.PartitionAdded(id, number, state));
      sizes.put(new PartitionId(id, number), sizeBytes);
    }
    apply(records);
    return id;
  }

  /** Puts other files on a broker's disk, until this part of it is used. */
  void fill(int broker, double fullness) {
    long used = DISK_BYTES - directory(broker).usableBytes();
    otherFiles.merge(broker, Math.max(0, (long) (fullness * DISK_BYTES) - used), Long::sum);
    rules.disturbed();
  }

  void setMode(BalancerSettings.Mode other) {
    mode = other;
  }

  void setSettleSeconds(long count) {
    settleSeconds = count;
  }

  void setLevel(int level) {
    apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) level)));
  }

  /** Another controller becomes active, and knows only the metadata. */
  void failOver() {
    int epoch = image.activeController().epoch() + 1;
    commit(List.of(new MetadataRecord.ControllerActivated(1, epoch)));
    balancer = new Balancer(this);
  }

  /** What any broker would report now. */
  BalancerReport.State report() {
    return new ReportedState(image, history, settings(image), nowMs()).of(_ -> true);
  }

  /** So many of the balancer's decisions fail from now on, half of them after they were made. */
  void failDecisions(int inHundred) {
    failuresInHundred = inHundred;
  }

  /** Lets followers copy and the balancer work, second by second. */
  void pass(long count) {
    for (long i = 0; i < count; i++) {
      seconds++;
      forEachPartition(this::replicate);
      balancer.step();
    }
  }

  void forEachPartition(BiConsumer<PartitionId, PartitionImage> visitor) {
    for (TopicImage topic : image.topics().values()) {
      topic.partitions().forEach((n, each) -> visitor.accept(new PartitionId(topic.id(), n), each));
    }
  }

  boolean isActive(int broker) {
    return image.broker(broker).filter(BrokerImage::isActive).isPresent();
  }

  private void replicate(PartitionId id, PartitionImage partition) {
    if (partition.isr().size() == partition.replicas().size() || !isActive(partition.leader())) {
      return;
    }
    List<Integer> isr = new ArrayList<>(partition.isr());
    for (int broker : partition.replicas()) {
      if (!isr.contains(broker) && isActive(broker)) {
        Replica replica = new Replica(id, broker);
        long bytes = copied.merge(replica, COPY_BYTES_PER_SECOND, Long::sum);
        if (!partition.addingReplicas().contains(broker) || bytes >= sizes.getOrDefault(id, 0L)) {
          copied.remove(replica);
          isr.add(broker);
        }
      }
    }
    if (isr.size() > partition.isr().size()) {
      AlterPartition.Change change =
          new AlterPartition.Change(
              id.topicId(),
              id.partition(),
              partition.leaderEpoch(),
              partition.partitionEpoch(),
              isr.stream().map(each -> new AlterPartition.Member(each, epoch(each))).toList(),
              false,
              List.of());
      checked(new AlterPartition(partition.leader(), epoch(partition.leader()), List.of(change)));
    }
  }

  private long epoch(int broker) {
    return image.broker(broker).orElseThrow().epoch();
  }

  private void checked(Command<?> command) {
    List<MetadataRecord> records = command.decide(image, 1_000 * seconds).records();
    if (!records.isEmpty()) {
      rules.check(image, records, command instanceof AlterPartition);
      commit(records);
    }
  }

  /** Fails if nodes of the cluster's level could not read the records. */
  private void commit(List<MetadataRecord> records) {
    byte[] bytes = RecordCodec.encode(records, Features.release(image, records));
    DecisionEvents events = DecisionEvents.of(image, RecordCodec.decode(bytes), nowMs());
    image = image.apply(records);
    history = history.plus(events, image);
  }

  BrokerLoads.Directory directory(int broker) {
    Map<TopicPartition, Long> held = new HashMap<>();
    forEachPartition((id, partition) -> {
      if (partition.replicas().contains(broker)) {
        boolean isWhole =
            partition.isr().contains(broker) || !partition.addingReplicas().contains(broker);
        held.put(
            new TopicPartition(image.topicById(id.topicId()).orElseThrow().name(), id.partition()),
            isWhole
                ? sizes.getOrDefault(id, 0L)
                : copied.getOrDefault(new Replica(id, broker), 0L));
      }
    });
    long used = held.values().stream().mapToLong(Long::longValue).sum();
    long usable = Math.max(0, DISK_BYTES - used - otherFiles.getOrDefault(broker, 0L));
    return new BrokerLoads.Directory(DISK_BYTES, usable, held);
  }

  // --- what the balancer sees

  @Override
  public long nowNanos() {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  @Override
  public long nowMs() {
    return 1_000 * seconds;
  }

  @Override
  public List<Integer> nodesWithConflictingMetadata() {
    return List.of();
  }

  @Override
  public ClusterHistory history() {
    return history;
  }

  @Override
  public ClusterImage image() {
    return image;
  }

  @Override
  public BalancerSettings settings(ClusterImage now) {
    return new BalancerSettings(
        mode, 1_000 * HEAL_AFTER_SECONDS, 1_000 * settleSeconds, 2_000, 0, 2, List.of("kept*"));
  }

  @Override
  public int minReplicas(String topic, ClusterImage now) {
    return topic.equals(INTERNAL) ? ClusterDefaults.replicationFactor(now) : 0;
  }

  @Override
  public BrokerLoads loads(boolean withSizes) {
    Map<Integer, List<BrokerLoads.Directory>> loads = new TreeMap<>();
    for (int broker : image.brokers().keySet()) {
      if (isActive(broker) && random.nextInt(400) >= failuresInHundred) {
        loads.put(broker, List.of(directory(broker)));
      }
    }
    hasHeardAll = loads.size() == image.brokers().keySet().stream().filter(this::isActive).count();
    if (!hasHeardAll) {
      rules.disturbed();
    }
    return new BrokerLoads(loads);
  }

  @Override
  public boolean submitAndWait(String what, Command<?> command) {
    boolean fails = random.nextInt(100) < failuresInHundred;
    if (!fails || random.nextBoolean()) {
      checked(command);
      if (command instanceof QueuePlan && hasHeardAll) {
        rules.planned();
      }
    }
    return !fails;
  }

  @Override
  public void checkVoters(BalancerSettings now, boolean isStill) {
    // The model has no quorum.
  }
}
