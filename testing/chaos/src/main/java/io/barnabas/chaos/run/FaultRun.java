package io.barnabas.chaos.run;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.ReplicaFiles;
import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.clients.AckTimes;
import io.barnabas.chaos.clients.ClientThreads;
import io.barnabas.chaos.clients.Clients;
import io.barnabas.chaos.clients.EndReader;
import io.barnabas.chaos.clients.Part;
import io.barnabas.chaos.clients.Parts;
import io.barnabas.chaos.clients.QueueRun;
import io.barnabas.chaos.clients.Reader;
import io.barnabas.chaos.clients.TransactionRun;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.chaos.clients.Writer;
import io.barnabas.chaos.everything.Everything;
import io.barnabas.chaos.everything.Surroundings;
import io.barnabas.chaos.nemesis.Nemesis;
import io.barnabas.chaos.plan.Plan;
import io.barnabas.chaos.secured.SecuredRun;
import io.barnabas.chaos.secured.SecuredSetup;
import io.barnabas.chaos.secured.User;
import io.barnabas.harness.Broker;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import io.barnabas.harness.faults.Site;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;

/** One run on a cluster that has started: load, faults, healing, the final reading, the verdict. */
public final class FaultRun {

  private static final int REPLICAS = 3;
  private static final long WARM_UP_MS = 3_000;
  private static final Map<String, String> TOPIC_SETTINGS =
      Map.of("min.insync.replicas", "2", "segment.bytes", "1048576", "retention.ms", "-1");

  private final ClusterProcess cluster;
  private final Site site;
  private final RunPlan plan;
  private final Findings findings = new Findings();
  private final Optional<SecuredRun> secured;
  private final Workload work;
  private final Optional<TransactionRun> transactions;
  private final Optional<QueueRun> queues;

  /**
   * A run that has not begun.
   *
   * @param setup what the nodes were started with, if the cluster is secured
   */
  public FaultRun(ClusterProcess cluster, Site site, RunPlan plan, Optional<SecuredSetup> setup)
      throws IOException {
    this.cluster = cluster;
    this.site = site;
    this.plan = plan;
    List<String> topics = IntStream.range(0, plan.topics()).mapToObj(i -> "chaos-" + i).toList();
    Parts parts = new Parts(topics, plan.partitions(), findings);
    AckTimes acks = new AckTimes(parts.all().size(), (plan.seconds() + 1_800) * 1_000L);
    this.secured =
        setup.isPresent()
            ? Optional.of(new SecuredRun(cluster, setup.get(), findings, acks::nowMs))
            : Optional.empty();
    this.work =
        new Workload(
            new Clients(cluster.bootstrapServers(), secured),
            parts,
            acks,
            findings,
            plan.seed(),
            Math.max(8_000, plan.seconds() * 1_000 / 8));
    this.transactions =
        plan.transactions() ? Optional.of(new TransactionRun(work)) : Optional.empty();
    this.queues = plan.queues() ? Optional.of(new QueueRun(work)) : Optional.empty();
  }

  /** Does it all; the nodes have ended at its end. */
  public Outcome run() throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = work.clients().admin(User.OPERATOR)) {
      return run(admin, Optional.empty());
    }
  }

  /** The same with all other features. The run must have transactions, and no security. */
  public Outcome runWithEverything(Surroundings around)
      throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = work.clients().admin(User.OPERATOR)) {
      Everything everything = new Everything(cluster, around, work, admin);
      try {
        return run(admin, Optional.of(everything));
      } finally {
        everything.stopGroup();
      }
    }
  }

  private Outcome run(Admin admin, Optional<Everything> everything)
      throws IOException, InterruptedException, ExecutionException {
    try {
      prepare(admin, everything);
      Nemesis nemesis = new Nemesis(cluster, site, admin, work, topics());
      ClientThreads clients = startClients();
      long beginMs;
      Optional<Finalization> finalization = Optional.empty();
      try {
        everything.ifPresent(each -> each.start(clients));
        if (plan.finalizesUpgrade()) {
          finalization =
              Optional.of(new Finalization(admin, work, WARM_UP_MS + plan.seconds() * 1_000L / 2));
          clients.start(finalization.get());
        }
        beginMs = strikeAndHeal(nemesis);
      } finally {
        clients.stop();
      }
      long endMs = work.acks().nowMs();
      if (finalization.isPresent()) {
        for (int id : cluster.ids()) {
          finalization.get().deleteEarlierStrays(cluster.node(id).dataDirectory());
        }
      }
      work.acks().finish();
      judge(admin, everything);
      List<Transaction> ended = transactions.map(TransactionRun::transactions).orElse(List.of());
      Map<String, Long> figures = everything.map(Everything::figures).orElse(Map.of());
      return new Outcome(plan, work, ended, figures, nemesis.bars(), beginMs, endMs);
    } finally {
      if (transactions.isPresent()) {
        transactions.get().stopTransformers();
      }
      if (queues.isPresent()) {
        queues.get().stopWorkers();
      }
    }
  }

  private void prepare(Admin admin, Optional<Everything> everything)
      throws IOException, InterruptedException, ExecutionException {
    List<String> topics = new ArrayList<>(topics());
    topics.removeIf(name -> name.startsWith("__"));
    topics.addAll(everything.isPresent() ? Everything.TOPICS : List.of());
    createTopics(admin, topics);
    if (secured.isPresent()) {
      secured.get().begin(admin, topics);
    }
    if (everything.isPresent()) {
      everything.get().prepare();
    }
    if (queues.isPresent()) {
      queues.get().start(admin, isolation());
    }
  }

  private void judge(Admin admin, Optional<Everything> everything)
      throws IOException, InterruptedException, ExecutionException {
    // With everything, the balancer must first come to rest by itself.
    if (everything.isEmpty()) {
      pauseBalancer(admin);
    }
    awaitWhole(admin);
    tell("final reading");
    Map<TopicPartition, Long> ends =
        transactions.isPresent() ? transactions.get().finish(admin) : readAll(admin);
    if (queues.isPresent()) {
      queues.get().finish(admin, ends);
    }
    if (everything.isPresent()) {
      tell("the other features");
      everything.get().finish(ends);
      pauseBalancer(admin);
      awaitWhole(admin);
    }
    secured.ifPresent(SecuredRun::checkReauthentications);
    cluster.close();
    if (everything.isPresent()) {
      tell("restoring from the bucket");
      everything.get().restore();
      everything.get().requireCoverage(plan.seconds());
      checkPlain(everything.get().plain());
      new ReplicaCheck(cluster, findings, REPLICAS).requireNoMoveBetweenDisks();
    }
    tell("comparing replicas");
    checkParts(ends, topic -> everything.isPresent() && everything.get().isTiered(topic));
  }

  /** Returns the time from which faults could strike. */
  private long strikeAndHeal(Nemesis nemesis) throws IOException, InterruptedException {
    nemesis.nurse(true);
    Thread.sleep(WARM_UP_MS);
    long beginMs = work.acks().nowMs();
    Plan rounds = new Plan(plan.seed(), plan.faults(), cluster.size());
    int done = 0;
    while (done < plan.leastRounds() || work.acks().nowMs() - beginMs < plan.seconds() * 1_000L) {
      nemesis.run(rounds.next());
      done++;
    }
    tell("healing");
    nemesis.nurse(true);
    if (secured.isPresent()) {
      tell("last certificates and passwords");
      secured.get().finish();
      nemesis.nurse(true);
    }
    return beginMs;
  }

  /** All topics that the clients need. */
  private List<String> topics() {
    List<String> topics = new ArrayList<>(work.parts().topics());
    if (transactions.isPresent()) {
      topics.addAll(TransactionRun.INTERNAL_TOPICS);
    }
    if (queues.isPresent()) {
      topics.addAll(QueueRun.TOPICS);
    }
    return topics.stream().distinct().toList();
  }

  private void tell(String what) {
    System.err.printf(Locale.ROOT, "%7.1f s  %s%n", work.acks().nowMs() / 1_000.0, what);
  }

  private void createTopics(Admin admin, List<String> names)
      throws IOException, InterruptedException {
    List<NewTopic> topics =
        names.stream()
            .map(name ->
                new NewTopic(name, plan.partitions(), (short) REPLICAS).configs(TOPIC_SETTINGS))
            .toList();
    Until.holds(
        "all nodes are there",
        () -> admin.describeCluster().nodes().get().size() == cluster.size());
    Until.holds(
        "the topics are created",
        () -> {
          try {
            admin.createTopics(topics).all().get();
          } catch (ExecutionException e) {
            // If they exist, the response to an earlier request has come too late.
            if (!(e.getCause() instanceof TopicExistsException)) {
              throw e;
            }
          }
          return true;
        });
  }

  private IsolationLevel isolation() {
    return transactions.isPresent()
        ? IsolationLevel.READ_COMMITTED
        : IsolationLevel.READ_UNCOMMITTED;
  }

  private ClientThreads startClients() {
    ClientThreads clients = new ClientThreads(work.stopped(), findings);
    int perSecond = Math.max(1, plan.perSecond() / plan.writers());
    for (int i = 0; i < plan.writers(); i++) {
      clients.start(
          transactions.isPresent()
              ? transactions.get().writer(i, perSecond)
              : new Writer(work, i, perSecond));
    }
    for (int i = 0; i < plan.readers(); i++) {
      clients.start(new Reader(work, i, isolation()));
    }
    clients.start(new EndReader(work));
    transactions.ifPresent(TransactionRun::startTransformers);
    return clients;
  }

  /** The replicas' files are compared in the end, so none may be on its way then. */
  private void pauseBalancer(Admin admin) throws InterruptedException {
    if (cluster.size() > REPLICAS && plan.broker().equals(Broker.BARNABAS.toString())) {
      try {
        Until.holds(
            "the balancer is off, and all reassignments have ended",
            () -> {
              Configs.set(admin, ConfigResource.Type.BROKER, "", Map.of("balancer.mode", "off"));
              return admin.listPartitionReassignments().reassignments().get().isEmpty();
            });
      } catch (IOException e) {
        findings.add(AnomalyKind.NOT_WELL, String.valueOf(e.getMessage()));
      }
    }
  }

  /** Until all replicas are there and in the ISR. */
  private void awaitWhole(Admin admin) throws InterruptedException {
    try {
      Until.holds("all replicas are in sync after the healing", () -> isWhole(admin));
    } catch (IOException e) {
      findings.add(AnomalyKind.NOT_WELL, e.getMessage() + ": " + e.getCause());
    }
  }

  /** Throws instead of returning false, so that the report names the partitions. */
  private boolean isWhole(Admin admin)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, TopicDescription> topics = admin.describeTopics(topics()).allTopicNames().get();
    String missing =
        topics.values().stream()
            .flatMap(
                topic -> topic.partitions().stream().map(each -> Map.entry(topic.name(), each)))
            .filter(each ->
                each.getValue().isr().size() < REPLICAS
                    || each.getValue().replicas().size() != REPLICAS)
            .map(each -> each.getKey() + each.getValue())
            .collect(Collectors.joining(", "));
    if (!missing.isEmpty()) {
      throw new IOException(missing);
    }
    return true;
  }

  /** Returns the end of each partition. */
  private Map<TopicPartition, Long> readAll(Admin admin)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, Long> ends =
        Offsets.of(admin, work.parts().ids(), OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
    work.readFinally(ends, IsolationLevel.READ_UNCOMMITTED);
    return ends;
  }

  /** The replicas of a tiered partition begin at different offsets, so they are only counted. */
  private void checkParts(Map<TopicPartition, Long> ends, Predicate<String> isTiered)
      throws IOException {
    ReplicaCheck replicas = new ReplicaCheck(cluster, findings, REPLICAS);
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      List<ReplicaFiles.Batch> batches = List.of();
      if (isTiered.test(end.getKey().topic())) {
        var _ = replicas.folders(end.getKey());
      } else {
        batches = replicas.compare(end.getKey(), end.getValue());
      }
      PartitionHistory history = work.parts().of(end.getKey()).history();
      if (transactions.isPresent()) {
        history.checkTransactional();
      } else {
        history.check(ReplicaFiles.producerEpochs(batches));
      }
    }
  }

  private void checkPlain(Workload plain) throws IOException {
    ReplicaCheck replicas = new ReplicaCheck(cluster, findings, REPLICAS);
    for (Part part : plain.parts().all()) {
      long end = part.history().finalReading().offsets().max().orElse(-1) + 1;
      part.history().check(ReplicaFiles.producerEpochs(replicas.compare(part.id(), end)));
    }
  }
}
