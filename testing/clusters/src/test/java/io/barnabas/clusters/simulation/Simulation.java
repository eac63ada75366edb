package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.AimedFaults.Moment;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.SimulationException;
import io.barnabas.world.simulated.seeds.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One seed. A cluster starts, and the workloads of the seed's features begin on the {@link
 * SharedTopic}s. Faults and the operator's actions follow, beside each other. Then all faults end,
 * and within a bounded time the cluster must be whole, the clients must go on, and all must come to
 * rest. At last each feature judges what was seen.
 */
public final class Simulation extends ClusterRun {
  private static final Logger LOG = LoggerFactory.getLogger(Simulation.class);

  /** Until the first action. In the seeds that draw little, actions meet the features' start. */
  private static final int MOST_WARM_UP_MS = 900;

  /** All actions begin within this time, unless they wait for a feature. */
  private static final int ACTIONS_MS = 1_000;

  /** Moves, deletions and damage often begin later. An action may wait so long for them. */
  private static final int PATIENCE_MS = 2_000;

  /** Few partitions and short times, so that a run is short. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "2",
          "offsets.commit.timeout.ms", "600",
          "transaction.state.log.num.partitions", "2",
          // Clocks jump back, and by more than the default in sum.
          "log.message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));

  private final Plan plan;
  private final Choices choices;
  private final List<SharedTopic> shared =
      List.of(
          new SharedTopic(SharedTopic.MAIN, 2, 2),
          new SharedTopic(SharedTopic.SPARSE, 1, 1),
          new SharedTopic(SharedTopic.RECREATED, 1, 2));
  private final Set<String> topics = new LinkedHashSet<>();
  private final Map<SimulatedFeature.Kind, SimulatedFeature> features = new LinkedHashMap<>();
  private final Set<String> featureNames = new HashSet<>();
  private final List<String> clientNames = new ArrayList<>();
  private final List<WorldThread> clients = new ArrayList<>();
  private final Map<Part, PartitionContent> logs = new LinkedHashMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private final List<String> story = new ArrayList<>();
  private final Meetings meetings = new Meetings(features);
  private final Operator operator = new Operator(this, new Client(this, "operator"));
  private final long beginNanos = now();
  private long peaceNanos;
  private boolean isOver;

  private Simulation(Plan plan, Choices choices) {
    super(
        plan.worldSeed(),
        choices.has("five nodes", 8) ? 5 : choices.has("four nodes", 12) ? 4 : 3,
        new Hardware(!choices.has("no journal", 50), choices.has("slow fsyncs", 50)),
        SETTINGS);
    this.plan = plan;
    this.choices = choices;
    nodes().set("num.replica.fetchers", choices.has("two fetchers", 30) ? "2" : "1");
    // The feature Streams changes this.
    nodes().set("replica.stream.mode", "never");
    nodes().onFault(this::tell);
    if (hasSlowFsyncs()) {
      nodes().injected(Fault.SLOW_FSYNCS, InjectedFaults.OPERATOR);
    }
    shared.forEach(topic -> topics.add(topic.name()));
  }

  /** Runs a plan, which draws among these features. */
  public static Outcome run(Plan plan, List<SimulatedFeature.Kind> kinds) {
    return new Simulation(plan, new Choices(plan)).run(kinds);
  }

  /** Runs a plan. Returns for each name that the run asked for whether another plan has it. */
  public static Map<String, Predicate<Plan>> draws(Plan plan, List<SimulatedFeature.Kind> kinds) {
    Choices choices = new Choices(plan);
    Outcome _ = new Simulation(plan, choices).run(kinds);
    return choices.draws();
  }

  private Outcome run(List<SimulatedFeature.Kind> kinds) {
    List<SimulatedFeature.Kind> drawn =
        kinds.stream()
            .filter(kind -> choices.has(kind.name(), it -> kind.percentIn(it.seed(), kinds)))
            .toList();
    drawn.forEach(kind -> featureNames.add(kind.name()));
    for (SimulatedFeature.Kind kind : drawn) {
      drawFrom(
          plan.random(kind.name() + " is set up"),
          () -> features.put(kind, kind.create().apply(this)));
    }
    Optional<Outcome.Failure> failure = Optional.empty();
    try {
      carryOut();
    } catch (SimulationException | AssertionError e) {
      failure = Optional.of(Outcome.Failure.of(e, seenUntilThen()));
    }
    count("simulated ms", (now() - beginNanos) / MILLISECOND_NANOS);
    return new Outcome(
        plan,
        choices.drawn(),
        story,
        counts,
        meetings.chances(),
        meetings.met(),
        world().traceHash(),
        failure);
  }

  @Override
  protected void runAll() {
    startNodes();
    each("prepares the cluster", SimulatedFeature::prepareCluster);
    await("there are topics", this::restoreTopics);
    each("prepares", SimulatedFeature::prepare);
    each("starts", SimulatedFeature::start);
    tell("the clients begin");
    long warmNanos = now() + plan.random("warm-up").nextInt(MOST_WARM_UP_MS) * MILLISECOND_NANOS;
    awaitJournal();
    sleep(Math.max(0, warmNanos - now()) / MILLISECOND_NANOS);
    disturb();
    recover();
    each("checks", SimulatedFeature::check);
    meetings.noteFeatures();
    each("concludes", SimulatedFeature::conclude);
  }

  private void each(String phase, Consumer<SimulatedFeature> call) {
    features.forEach((kind, feature) ->
        drawFrom(plan.random(kind.name() + " " + phase), () -> call.accept(feature)));
  }

  /** Creates the shared topics that are gone. Returns whether none was. */
  public boolean restoreTopics() {
    List<SharedTopic> gone =
        shared.stream().filter(it -> nodes().newest().topicByName(it.name()).isEmpty()).toList();
    gone.forEach(operator::create);
    return gone.isEmpty();
  }

  // --- faults and the operator

  private void disturb() {
    Moment moment = choices.oneOf(Moment.AIMED, Moment::choice).orElse(Moment.NONE);
    AimedFaults aimed = new AimedFaults(this, moment);
    List<WorldThread> steps = new ArrayList<>();
    features.forEach((kind, feature) -> {
      for (Action action : feature.actions()) {
        if (choices.has(action.name(), action.percent())) {
          meetings.noteChance(kind, action);
          steps.add(begin(action, action.name()));
          if (choices.has(action.name() + " again", 40)) {
            steps.add(begin(action, action.name() + " again"));
          }
        }
      }
    });
    sleep(ACTIONS_MS / 2);
    await("all actions end", () -> steps.stream().noneMatch(WorldThread::isAlive));
    drawFrom(
        plan.random("recovery"),
        () -> {
          aimed.hitRecovery(clientNames);
          sleep(below(300));
        });
    count("faults after a write to a journal", aimed.journalHits());
  }

  private WorldThread begin(Action action, String step) {
    boolean isHalfWay = !action.isFault() && choices.has(step + " half-way", 20);
    boolean isTwice = !action.isFault() && choices.has(step + " twice", 25);
    SeededRandom random = plan.random(step + " begins");
    boolean waits = choices.has("actions wait for features", 50) && random.nextInt(2) == 0;
    List<String> awaited =
        action.follows().stream()
            .filter(it -> has(it) && choices.has(action.name() + " follows " + it, 50))
            .toList();
    return world()
        .threads()
        .startVirtual(
            step,
            () -> {
              sleep(random.nextInt(ACTIONS_MS));
              if (waits) {
                awaitFeatures(random);
              }
              awaited.forEach(
                  it -> awaitBriefly(2 * PATIENCE_MS, () -> meetings.atWork().contains(it)));
              take(action, step, isHalfWay ? 1 + random.nextInt(2) : Integer.MAX_VALUE);
              if (isTwice) {
                take(action, step, Integer.MAX_VALUE);
              }
            });
  }

  /**
   * Waits until some or all of the idle features have begun to work. Some seeds wait longer,
   * because a copy of a node's files or a move by the balancer takes seconds.
   */
  private void awaitFeatures(SeededRandom random) {
    int idle = meetings.idleCount();
    int left = idle == 0 ? 0 : random.nextInt(idle);
    int limitMs = choices.has("actions wait long", 25) ? 3 * PATIENCE_MS : PATIENCE_MS;
    awaitBriefly(limitMs, () -> meetings.idleCount() <= left);
  }

  private void take(Action action, String step, int mostRequests) {
    tell(action.name());
    List<String> atWork = meetings.atWork();
    try (Client client = new Client(this, "operator")) {
      drawFrom(
          plan.random(step + " is taken"),
          () -> {
            if (action.step().test(new Operator(this, client, mostRequests))) {
              meetings.noteAction(atWork, action);
            }
          });
    } catch (Operator.GaveUp e) {
      tell("the operator leaves it half-way: " + action.name());
      count("actions left half-way", 1);
    }
  }

  // --- after the faults

  private void recover() {
    tell("all faults end");
    nodes().heal(clientNames);
    peaceNanos = now();
    each("heals", SimulatedFeature::heal);
    HealedClusterChecks cluster = new HealedClusterChecks(this, this::restoreTopics);
    await("the cluster is whole again", cluster::isWhole, () -> cluster + " " + nodes());
    tell("the cluster is whole");
    each("goes on", SimulatedFeature::awaitProgress);
    tell("the clients end");
    isOver = true;
    await("clients end", () -> clients.stream().noneMatch(WorldThread::isAlive));
    each("rests", SimulatedFeature::awaitRest);
    await("all replicas are the same", cluster::isSettled, cluster::toString);
    for (SharedTopic topic : shared) {
      TopicImage image = nodes().newest().topicByName(topic.name()).orElseThrow();
      for (int number : image.partitions().keySet()) {
        logs.put(
            new Part(image.id(), number),
            awaitResult(
                "%s-%s can be read".formatted(topic.name(), number),
                () -> PartitionContent.read(this, operator.client(), topic.name(), number)));
      }
    }
  }

  /**
   * What was wrong before a run failed for another reason, such as that something took too long.
   */
  private String seenUntilThen() {
    return features.values().stream()
        .map(SimulatedFeature::state)
        .filter(state -> !state.isEmpty())
        .map(state -> System.lineSeparator() + "  " + state)
        .collect(Collectors.joining());
  }

  // --- what features use

  /** For the variants of a feature. */
  public Choices plan() {
    return choices;
  }

  /** Whether this seed has a feature. */
  public boolean has(String feature) {
    return featureNames.contains(feature);
  }

  public List<SharedTopic> shared() {
    return shared;
  }

  public SharedTopic shared(String name) {
    return shared.stream().filter(topic -> topic.name().equals(name)).findFirst().orElseThrow();
  }

  /** Names a further topic that exists, so that reassignments and faults aim at it too. */
  public void addTopic(String name) {
    topics.add(name);
  }

  @Override
  public List<String> topics() {
    return List.copyOf(topics);
  }

  @Override
  protected boolean isAlone(String topic) {
    return shared.stream().anyMatch(each -> each.name().equals(topic) && each.replicas() == 1);
  }

  /** An operator that never gives up, for use outside of actions. */
  public Operator operator() {
    return operator;
  }

  /** Starts a client on a machine of its own. It must end once the run {@link #isOver}. */
  public void startClient(String name, Runnable client) {
    clients.add(startBackground(name, client));
  }

  /** The same for a client that its feature ends. */
  public WorldThread startBackground(String name, Runnable client) {
    clientNames.add(name);
    return world()
        .machine(name)
        .threads()
        .startVirtual(name, () -> drawFrom(plan.random("client " + name), client));
  }

  /** The machines of all clients, also of those that start later. */
  public List<String> clients() {
    return Collections.unmodifiableList(clientNames);
  }

  /** Whether clients are to come to an end. */
  public boolean isOver() {
    return isOver;
  }

  /** When all faults ended. */
  public long peaceNanos() {
    return peaceNanos;
  }

  /** What the leaders of the shared topics served once all had come to rest. */
  public Map<Part, PartitionContent> logs() {
    return Collections.unmodifiableMap(logs);
  }

  @Override
  public void count(String what, long more) {
    counts.merge(what, more, Long::sum);
  }

  @Override
  public void tell(String sentence) {
    story.add("%6s ms  %s".formatted((now() - beginNanos) / MILLISECOND_NANOS, sentence));
    LOG.info("{}", story.getLast());
  }
}
