package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.History.Event;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.HistoryChecker.Anomaly;
import io.barnabas.clusters.simulation.Producer.Task;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * One seed: a cluster is bootstrapped, clients begin, things go wrong for a while; then all faults
 * end, and within a bounded time everything must be as it should be again and the clients go on.
 */
public final class WholeClusterRun extends ClusterRun {
  /**
   * The topics. The first has several partitions. The second needs one replica in the ISR; in some
   * runs it has only one replica at first, or acknowledges records before it fsyncs them. The third
   * comes and goes.
   */
  public static final String MAIN = "a";

  public static final String SPARSE = "b";
  public static final String RECREATED = "c";

  private static final int MOST_FAULTS = 6;

  private static final List<Task> TASKS =
      List.of(
          new Task(MAIN, 0, -1, true),
          new Task(MAIN, 1, -1, false),
          new Task(SPARSE, 0, -1, true),
          new Task(SPARSE, 0, 1, false),
          new Task(RECREATED, 0, -1, true),
          new Task(MAIN, 0, 0, false));

  private final boolean unflushed;
  private final boolean alone;
  private final List<Producer> producers = new ArrayList<>();
  private final List<WorldThread> clients = new ArrayList<>();
  private final List<String> clientNames = new ArrayList<>();
  private boolean over;
  private int journalHits;

  private WholeClusterRun(long seed) {
    super(seed, Math.floorMod(seed, 16L) == 9 ? Nodes.TWO_DIRECTORIES : Map.of());
    unflushed = Math.floorMod(seed, 8L) == 5;
    alone = Math.floorMod(seed, 4L) == 3;
  }

  /** What a run was about. */
  public record Result(long acknowledged, long read, int journalHits, long traceHash) {}

  /**
   * Runs a seed.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  public static Result run(long seed) {
    WholeClusterRun run = new WholeClusterRun(seed);
    run.carryOut();
    return new Result(
        run.history().acknowledged(),
        run.history().read(),
        run.journalHits,
        run.world().traceHash());
  }

  @Override
  protected void runAll() {
    nodes().ids().forEach(nodes()::start);
    await("all nodes take part", () -> nodes().running().size() == nodes().ids().size());
    Client operator = new Client(this, "operator");
    Operator events = new Operator(this, operator);
    events.createTopics();
    startClients();
    awaitJournal();
    Faults faults = new Faults(this, events, events.all(), clientNames);
    AimedFaults aimed = new AimedFaults(this, moment());
    int count = 1 + below(MOST_FAULTS);
    for (int i = 0; i < count; i++) {
      sleep(below(250));
      faults.next();
    }
    aimed.hitRecovery(clientNames);
    sleep(below(400));
    HealedClusterChecks wholeness = new HealedClusterChecks(this, events::restoreTopics);
    events.remember();
    nodes().heal(clientNames);
    journalHits = aimed.journalHits();
    long peace = now();
    await("the cluster is whole again", wholeness::isWhole, () -> wholeness + " " + nodes());
    events.deliverLateProposals();
    // A deletion that was proposed long ago may come now.
    await("producers go on", () -> wholeness.isWhole() && goOnSince(peace), this::states);
    over = true;
    await("clients end", () -> clients.stream().noneMatch(WorldThread::isAlive), this::states);
    await("all replicas are the same", wholeness::isSettled, wholeness::toString);
    operator.close();
    new FinalChecks(this, events, wholeness).check();
  }

  @Override
  protected String seenUntilThen() {
    producers.forEach(Producer::giveUp);
    List<Anomaly> anomalies = HistoryChecker.check(promised(), Map.of());
    return anomalies.isEmpty()
        ? ""
        : anomalies.stream()
            .limit(3)
            .map(anomaly -> "%n  ".formatted() + anomaly)
            .collect(
                Collectors.joining(
                    "", "%n%s anomalies until then:".formatted(anomalies.size()), ""));
  }

  private void startClients() {
    for (int i = 0; i < TASKS.size(); i++) {
      Producer producer = new Producer(this, "p" + i, TASKS.get(i));
      producers.add(producer);
      start("p" + i, producer);
    }
    for (int i = 0; i < 2; i++) {
      start("c" + i, new Consumer(this, "c" + i, i > 0));
    }
  }

  private void start(String name, Runnable client) {
    clientNames.add(name);
    clients.add(world().machine(name).threads().startVirtual(name, client));
  }

  private boolean goOnSince(long nanos) {
    return producers.stream().allMatch(producer -> producer.hasGoneOnSince(nanos));
  }

  private String states() {
    return producers.stream().map(Producer::state).collect(Collectors.joining("; "))
        + " "
        + nodes();
  }

  // --- what the parts of a run use

  /** Whether clients are to come to an end. */
  boolean isOver() {
    return over;
  }

  @Override
  protected List<String> topics() {
    return List.of(MAIN, SPARSE, RECREATED);
  }

  boolean isRecreated(String topic) {
    return topic.equals(RECREATED);
  }

  @Override
  protected boolean isAlone(String topic) {
    return alone && topic.equals(SPARSE);
  }

  @Override
  protected boolean isUnflushed(String topic) {
    return unflushed && topic.equals(SPARSE);
  }

  /**
   * A replica that lost records of a topic without fsyncs may have lost the note of its start, too.
   */
  @Override
  long deletedTo(Part part) {
    boolean mayLack =
        nodes().newest().topicById(part.topic()).filter(topic -> mayLack(topic.name())).isPresent();
    return mayLack ? 0 : super.deletedTo(part);
  }

  /** Whether a topic may lack what was acknowledged. */
  boolean mayLack(String topic) {
    return isUnflushed(topic) && nodes().isPowerLost();
  }

  /** What clients were told of what is promised. */
  List<Event> promised() {
    Optional<Uuid> lacking =
        topics().stream()
            .filter(this::mayLack)
            .flatMap(name -> nodes().newest().topicByName(name).stream())
            .map(TopicImage::id)
            .findFirst();
    return lacking.isEmpty()
        ? history().events()
        : history().events().stream().filter(event -> !event.isAbout(lacking.get())).toList();
  }
}
