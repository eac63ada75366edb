package io.barnabas.clusters.simulation.balancer;

import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.clusters.simulation.verdict.Verdicts;
import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;

/**
 * The balancer heals, fills and spreads the shared topics while brokers come and go. {@link
 * HarmlessMoves} judges each move. In the end no move is left, new brokers are filled, and placed
 * partitions and replaced voters are back.
 */
public final class BalancerFeature implements SimulatedFeature {
  private static final String SINGLE = "single";
  private static final int SETTLE_MS = 500;
  private static final int QUORUM_PATIENCE_MS = 10_000;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "balancer.mode", "on",
          "balancer.check.interval.ms", "250",
          "balancer.heal.after.ms", "1000",
          "balancer.settle.ms", "" + SETTLE_MS,
          "balancer.throttle.bytes.per.second", "40000");

  private final Simulation simulation;
  private final Nodes nodes;
  private final HarmlessMoves moves;
  private final Absence absence;
  private final SimpleProducer singles;
  private final boolean hasSpare;
  private final List<Integer> joined = new ArrayList<>();

  /** Those that the operator has yet to restart with a rack. */
  private final Deque<Integer> unlabeled = new ArrayDeque<>();

  public BalancerFeature(Simulation simulation) {
    this.simulation = simulation;
    nodes = simulation.nodes();
    moves = new HarmlessMoves(simulation.history());
    absence = new Absence(simulation);
    singles = new SimpleProducer(simulation, SINGLE, false);
    SETTINGS.forEach(nodes::set);
    hasSpare = nodes.voters().size() == 3 && simulation.plan().has("a spare controller", 15);
    int further = hasSpare ? nodes.addController() : nodes.addBroker();
    if (simulation.plan().has("many brokers", 10)) {
      IntStream.range(0, 1 + simulation.below(3)).forEach(_ -> nodes.addBroker());
    }
    if (hasSpare && !simulation.has("racks")) {
      nodes.ids().forEach(this::label);
      nodes.set(further, "broker.rack", rack(nodes.voters().getFirst()));
    }
    nodes.injected(Fault.BALANCER, InjectedFaults.OPERATOR);
    nodes.onEntry(moves);
    nodes.quorum().onVoters((before, after) -> moves.seeVoters(nodes, before, after));
  }

  private static String rack(int id) {
    return "zone" + id % 3;
  }

  private void label(int id) {
    nodes.set(id, "broker.rack", rack(id));
  }

  private boolean hasRacks() {
    return nodes.newest().brokers().values().stream().anyMatch(it -> it.rack().isPresent());
  }

  @Override
  public void prepare() {
    if (!simulation.has("damage") && simulation.plan().has("single replicas", 30)) {
      simulation.await(
          "there is a topic with one replica",
          () ->
              simulation.operator().create(SINGLE, 2 * nodes.ids().size(), 1, Map.of())
                  || !simulation.partitions(SINGLE).isEmpty());
      simulation.await("all nodes know it", () -> !simulation.partitions(SINGLE).isEmpty());
      simulation
          .partitions(SINGLE)
          .forEach(it -> simulation.await("it has a record", () -> singles.write(it)));
    }
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.fault("lose a broker", 25, () -> loseBroker(true)),
        Action.fault("a long absence", hasSpare ? 80 : 20, this::beginAbsence).following("damage"),
        Action.fault("crash the controller during a move", 35, this::crashController),
        Action.ofOperator("a broker joins", 40, _ -> addBroker()),
        Action.ofOperator("introduce racks", 15, _ -> introduceRacks()),
        Action.ofOperator("maintain a node", 15, this::maintain),
        Action.ofOperator("pause the balancer", 12, this::pause),
        Action.ofOperator("release pins", 10, this::releasePins));
  }

  private boolean loseBroker(boolean isForGood) {
    List<Integer> brokers = nodes.ids().stream().filter(id -> !nodes.isController(id)).toList();
    return !brokers.isEmpty() && absence.begin(simulation.anyOf(brokers), isForGood);
  }

  private boolean beginAbsence() {
    return hasSpare ? absence.begin(simulation.anyOf(nodes.voters()), false) : loseBroker(false);
  }

  private boolean crashController() {
    if (!simulation.awaitBriefly(2_500, () -> nodes.newest().balancer().hasMoves())) {
      return false;
    }
    OptionalInt controller = nodes.quorum().leader();
    controller.ifPresent(id -> nodes.crash(id, Faults.anyMode(simulation)));
    simulation.count("controller crashes during moves", controller.isPresent() ? 1 : 0);
    return controller.isPresent();
  }

  private boolean addBroker() {
    int id = nodes.addBroker();
    if (!simulation.has("racks") && (hasSpare || !unlabeled.isEmpty() || hasRacks())) {
      label(id);
    }
    joined.add(id);
    moves.joins(id);
    nodes.start(id);
    return true;
  }

  /** The operator restarts the first nodes, and the others only when the faults have ended. */
  private boolean introduceRacks() {
    if (hasRacks() || simulation.has("racks") || !unlabeled.isEmpty()) {
      return false;
    }
    unlabeled.addAll(nodes.ids());
    absence.node().ifPresent(this::label);
    restartWithRack(unlabeled.removeFirst());
    simulation.sleep(1_500 + simulation.below(1_000));
    return true;
  }

  private void restartWithRack(int id) {
    label(id);
    nodes.stop(id);
  }

  private boolean maintain(Operator operator) {
    int id = simulation.anyOf(nodes.ids());
    boolean isOn = ask(operator, new BalancerRequest.Maintenance(id, true));
    if (isOn) {
      nodes.stop(id);
      simulation.sleep(simulation.below(1_500));
    }
    return ask(operator, new BalancerRequest.Maintenance(id, false)) && isOn;
  }

  private boolean pause(Operator operator) {
    boolean cancels = simulation.below(2) == 0;
    boolean isPaused =
        ask(operator, cancels ? new BalancerRequest.Cancel() : new BalancerRequest.Pause());
    simulation.sleep(simulation.below(800));
    return ask(operator, new BalancerRequest.Resume()) && isPaused;
  }

  private boolean releasePins(Operator operator) {
    String topic = simulation.anyOf(simulation.topics());
    moves.mayRelease(topic);
    return ask(operator, new BalancerRequest.Pins(Optional.of(topic), Optional.empty(), false));
  }

  private boolean ask(Operator operator, BalancerRequest request) {
    simulation.tell("asks the balancer: " + request);
    return operator
        .ask(
            request.addTo(
                new AlterPartitionReassignmentsRequestData().setTimeoutMs(Client.TIMEOUT_MS)),
            AlterPartitionReassignmentsResponseData.class)
        .filter(response -> response.errorCode() == 0)
        .isPresent();
  }

  @Override
  public Set<String> topicsAtWork() {
    return moves.movedTopics();
  }

  @Override
  public void heal() {
    nodes.correctClocks();
    // If the operator has taken a vote, the quorum may have to wait for the absent node.
    boolean isFree = simulation.awaitBriefly(QUORUM_PATIENCE_MS, this::endHolds);
    absence.end(() -> !hasSpare || absence.node().stream().noneMatch(voters()::contains));
    if (!isFree) {
      simulation.await("the operator lets the balancer work", this::endHolds);
    }
    if (!unlabeled.isEmpty() || hasRacks()) {
      for (int most = nodes.ids().size() - 1; most >= 0; most--) {
        int mostLeft = most;
        simulation.await("a further broker has a rack", () -> labelNext() <= mostLeft);
      }
    }
  }

  /** Returns whether neither a pause nor a maintenance is left. */
  private boolean endHolds() {
    BalancerImage state = nodes.newest().balancer();
    List<Integer> maintained = state.nodesMarked(Mark.Kind.MAINTENANCE);
    maintained.forEach(
        id -> ask(simulation.operator(), new BalancerRequest.Maintenance(id, false)));
    if (state.isPaused()) {
      ask(simulation.operator(), new BalancerRequest.Resume());
    }
    return !nodes.running().isEmpty() && maintained.isEmpty() && !state.isPaused();
  }

  /** Returns how many brokers have no rack yet. */
  private int labelNext() {
    List<Integer> left =
        nodes.ids().stream()
            .filter(id -> nodes.newest().broker(id).flatMap(BrokerImage::rack).isEmpty())
            .toList();
    if (!left.isEmpty() && nodes.running().equals(nodes.ids())) {
      restartWithRack(left.getFirst());
    }
    return left.size();
  }

  /** As the active controller has them; the first ones while there is none. */
  private List<Integer> voters() {
    return nodes.quorum().leader().stream()
        .filter(nodes.running()::contains)
        .mapToObj(id -> nodes.parts(id).controller().quorumStatus().voters())
        .findFirst()
        .map(all -> all.stream().map(it -> it.member().nodeId()).sorted().toList())
        .orElse(nodes.voters());
  }

  @Override
  public void awaitRest() {
    moves.check();
    awaitStill(() -> nodes.hasInjected(Fault.CLOCK_JUMP) || leftovers().isEmpty());
  }

  /** The balancer counts its waits from events, which a clock that was ahead has put off. */
  @Override
  public void conclude() {
    if (nodes.hasInjected(Fault.CLOCK_JUMP)) {
      simulation.world().jumpWallClock(Verdicts.LATER_MS);
      awaitStill(() -> leftovers().isEmpty());
      moves.check();
    }
  }

  private void awaitStill(BooleanSupplier isDone) {
    long[] busyNanos = {simulation.now()};
    simulation.await(
        "the balancer comes to rest",
        () -> {
          if (!endHolds() || nodes.newest().balancer().hasMoves()) {
            busyNanos[0] = simulation.now();
          }
          return simulation.now() - busyNanos[0] > 2 * SETTLE_MS * ClusterRun.MILLISECOND_NANOS
              && isDone.getAsBoolean();
        },
        () -> leftovers().toString());
  }

  private List<String> leftovers() {
    ClusterImage image = nodes.newest();
    List<String> all = new ArrayList<>(moves.displaced(image));
    List<Integer> voters = voters();
    // Before the operator gives a vote back, the balancer may have given that node another's place,
    // or its place to a spare.
    long taken =
        nodes.voters().stream().filter(id -> nodes.hasInjected(id, Fault.VOTE_REMOVAL)).count();
    int more = voters.size() - nodes.voters().size();
    if (Math.abs(more) > taken
        || HarmlessMoves.mostInOneRack(image, voters)
            > HarmlessMoves.mostInOneRack(image, nodes.voters()) + Math.max(0, more)) {
      all.add("the quorum survives less than before: " + voters);
    }
    image.balancer().stall().ifPresent(cause -> all.add("it stalls: " + cause));
    image.balancer().nodesMarked(Mark.Kind.FILLING).stream()
        .filter(nodes.ids()::contains)
        .forEach(id -> all.add("%s is being filled".formatted(id)));
    if (isEveryBrokerDue(image)) {
      joined.stream()
          .filter(nodes.ids()::contains)
          .filter(id -> Absence.partitionsOn(image, id).findAny().isEmpty())
          .forEach(id -> all.add("the new broker %s has no replica".formatted(id)));
    }
    return all;
  }

  /** Whether the main topic has a replica for each broker, and nothing holds them in place. */
  private boolean isEveryBrokerDue(ClusterImage image) {
    return !hasRacks()
        && !nodes.hasInjected(Fault.REASSIGNMENT)
        && image.brokers().size() <= 3 * simulation.shared(SharedTopic.MAIN).partitions();
  }

  @Override
  public void check() {
    moves.check();
    for (SimpleProducer.Write write : singles.acknowledged()) {
      if (!PartitionContent.await(simulation, simulation.operator().client(), write.partition())
          .seen()
          .contains(new History.Seen(write.offset(), write.value()))) {
        throw new AssertionError("lost-write: " + write);
      }
    }
    moves.moves().forEach((cause, count) -> simulation.count("moves for " + cause, count));
  }

  @Override
  public String state() {
    return "balancer: " + nodes.newest().balancer();
  }
}
