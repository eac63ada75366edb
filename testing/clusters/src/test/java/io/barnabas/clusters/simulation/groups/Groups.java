package io.barnabas.clusters.simulation.groups;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.groups.GroupHistory.Asked;
import io.barnabas.clusters.simulation.groups.GroupHistory.Place;
import io.barnabas.clusters.simulation.groups.GroupHistory.Told;
import io.barnabas.clusters.simulation.records.StarvedFollowers;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * A group whose members come and go while things go wrong. No partition has two owners, no
 * acknowledged commit is lost, and a member that has lost a partition to another member cannot
 * commit it. After the faults the members stay, and each partition gets one owner, which can
 * commit.
 */
public final class Groups implements SimulatedFeature {
  private static final int MEMBERS = 3;
  static final int PATIENCE_MS = 1_500;

  /** What all groups read. */
  private static final List<String> SUBSCRIBED = List.of("a", "b");

  /** Short times, so that members are lost in a short run. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "group.initial.rebalance.delay.ms", "100",
          "group.streams.initial.rebalance.delay.ms", "100",
          "group.min.session.timeout.ms", "100");

  /** The same for each protocol that has only heartbeats. */
  private static final Map<String, String> OF_HEARTBEATS =
      Map.of(
          "session.timeout.ms", "" + GroupMember.SESSION_MS,
          "min.session.timeout.ms", "100",
          "heartbeat.interval.ms", "200",
          "min.heartbeat.interval.ms", "100",
          "assignment.interval.ms", "100");

  /** Which protocols members speak. */
  public enum Protocols {
    CLASSIC,
    CONSUMER,
    STREAMS,
    /** The classic and the consumer protocol, between which members change when they restart. */
    BOTH
  }

  private final Simulation run;
  private final Protocols protocols;
  private final String name;
  private final GroupHistory groups = new GroupHistory();
  private final Map<String, Uuid> ids = new HashMap<>();
  private final List<GroupMember> members = new ArrayList<>();
  private final Set<Loaded> loaded = new HashSet<>();
  private int aimedFaults;

  /** The protocol with which the members of a mixed group restart; empty if chance decides. */
  private Optional<Protocols> forcedProtocol = Optional.empty();

  /** A coordinator of a group that has loaded it. */
  private record Loaded(String group, int node, int leaderEpoch) {}

  public Groups(Simulation run, Protocols protocols) {
    this.run = run;
    this.protocols = protocols;
    name = protocols.name().toLowerCase(Locale.ROOT);
    SETTINGS.forEach(run.nodes()::set);
    String prefix = protocols == Protocols.STREAMS ? "group.streams." : "group.consumer.";
    OF_HEARTBEATS.forEach((setting, value) -> run.nodes().set(prefix + setting, value));
  }

  @Override
  public void prepare() {
    run.awaitCoordinator(
        run.operator().client(), CoordinatorType.GROUP, Topic.GROUP_METADATA_TOPIC_NAME);
    run.addTopic(Topic.GROUP_METADATA_TOPIC_NAME);
    for (String topic : SUBSCRIBED) {
      ids.put(topic, run.nodes().newest().topicByName(topic).orElseThrow().id());
    }
  }

  @Override
  public void start() {
    for (int i = 0; i < MEMBERS; i++) {
      Client client = new Client(run, name + i);
      boolean isStatic = run.below(3) == 0;
      List<GroupMember> kinds = kindsOfMember(client, isStatic, run.below(3) == 0);
      int index = members.size();
      members.add(kinds.getFirst());
      run.startClient(client.name(), () -> runApplication(index, client, kinds));
    }
  }

  /** Returns a member for each protocol that an application may use, the classic one first. */
  private List<GroupMember> kindsOfMember(Client client, boolean isStatic, boolean byExpression) {
    GroupMember classic = new ClassicGroupMember(this, client, name, isStatic);
    GroupMember consumer = new ConsumerGroupMember(this, client, name, isStatic, byExpression);
    return switch (protocols) {
      case CLASSIC -> List.of(classic);
      case CONSUMER -> List.of(consumer);
      case STREAMS -> List.of(new StreamsGroupMember(this, client, name, isStatic));
      case BOTH -> List.of(classic, consumer);
    };
  }

  /** Starts an application's member again and again, each time with one of its protocols. */
  private void runApplication(int index, Client client, List<GroupMember> kinds) {
    try (client) {
      while (!run.isOver()) {
        boolean isClassic =
            forcedProtocol.map(Protocols.CLASSIC::equals).orElseGet(() -> client.below(5) < 3);
        members.set(index, isClassic ? kinds.getFirst() : kinds.getLast());
        members.get(index).live();
      }
    }
  }

  @Override
  public List<Action> actions() {
    List<Action> actions =
        new ArrayList<>(
            List.of(
                Action.fault("pause a member", 25, this::pauseMember),
                Action.fault("crash a group's coordinator", 30, this::crashCoordinator),
                Action.fault(
                    "starve a group's followers", 12, () -> whenSettled(this::starveFollowers)),
                Action.fault(
                    "replace members as their coordinator moves",
                    12,
                    () -> whenSettled(this::replaceMembers)),
                Action.ofOperator(
                    "look at a group", 20, it -> look(it.client(), it.client().anyNode()))));
    if (protocols == Protocols.BOTH) {
      actions.add(
          Action.fault(
              "convert a group while a member revokes",
              40,
              () -> whenSettled(this::convertWhileRevoking)));
    }
    return actions;
  }

  /**
   * Restarts members with the classic protocol, and one with the consumer protocol as soon as a
   * cooperative member revokes partitions in the resulting rebalance.
   */
  private boolean convertWhileRevoking() {
    forcedProtocol = Optional.of(Protocols.CLASSIC);
    members.stream()
        .filter(ConsumerGroupMember.class::isInstance)
        .forEach(it -> it.restartWhen(() -> true));
    run.anyOf(members).restartWhen(() -> true);
    Predicate<GroupMember> revokes =
        it -> it instanceof ClassicGroupMember classic && classic.isRevoking();
    boolean hasHit = run.awaitBriefly(PATIENCE_MS, () -> members.stream().anyMatch(revokes));
    if (hasHit) {
      forcedProtocol = Optional.of(Protocols.CONSUMER);
      members.stream().filter(revokes.negate()).forEach(it -> it.restartWhen(() -> true));
      run.sleep(ClassicGroupMember.MAX_REVOCATION_MS);
    }
    forcedProtocol = Optional.empty();
    return hasHit;
  }

  private boolean pauseMember() {
    run.anyOf(members).pause(run.below(2_500));
    return true;
  }

  private boolean crashCoordinator() {
    int leader = leader();
    if (leader >= 0) {
      run.nodes().crash(leader, Faults.anyMode(run));
    }
    return leader >= 0;
  }

  /** Aims a fault at a settled group. Until it has ended, no member leaves or sleeps by itself. */
  private boolean whenSettled(BooleanSupplier fault) {
    aimedFaults++;
    boolean hasHit =
        run.awaitBriefly(
                2 * PATIENCE_MS, () -> members.stream().noneMatch(it -> it.held().isEmpty()))
            && leader() >= 0
            && fault.getAsBoolean();
    aimedFaults--;
    return hasHit;
  }

  /**
   * The coordinator cannot append for a while. What it shows when it can again, its successor must
   * show too. The members stand still by then, because their next commits would hide a difference.
   */
  private boolean starveFollowers() {
    int leader = leader();
    StarvedFollowers.starve(run, leader, StarvedFollowers.LONG_MS);
    run.sleep(StarvedFollowers.LONG_MS);
    members.forEach(it -> it.pause(PATIENCE_MS));
    run.sleep(100 + run.below(200));
    try (Client client = new Client(run, "group-reader")) {
      boolean hasLooked = look(client, leader);
      run.nodes().crash(leader, Faults.anyMode(run));
      return run.awaitBriefly(PATIENCE_MS, () -> look(client, leader())) && hasLooked;
    }
  }

  /**
   * The next coordinator first hears of some members when they leave, and they join again at once.
   * In a mixed group these are the members of the consumer protocol, so the group changes its
   * protocol twice.
   */
  private boolean replaceMembers() {
    PartitionImage state = coordinator(run.nodes().newest(), name).orElseThrow();
    List<Integer> others = state.isr().stream().filter(id -> id != state.leader()).toList();
    if (others.isEmpty()) {
      return false;
    }
    List<GroupMember> replaced =
        protocols == Protocols.BOTH
            ? members.stream().filter(ConsumerGroupMember.class::isInstance).toList()
            : List.of(run.anyOf(members));
    BooleanSupplier hasMoved =
        () -> members.stream().anyMatch(it -> it.wasHeardAfter(state.leaderEpoch()));
    replaced.forEach(it -> it.restartWhen(hasMoved));
    String topic = Topic.GROUP_METADATA_TOPIC_NAME;
    int number = Coordinator.partitionOf(name, run.partitions(topic).size());
    run.operator().makeLeader(new TopicPartition(topic, number), run.anyOf(others));
    return run.awaitBriefly(PATIENCE_MS, hasMoved);
  }

  @Override
  public Set<String> topicsAtWork() {
    return groups.acknowledged() > 0 ? Set.copyOf(SUBSCRIBED) : Set.of();
  }

  @Override
  public void awaitProgress() {
    run.await("groups are settled", this::isSettled, members::toString);
    run.await("all is committed as acknowledged", () -> look(run.operator().client(), leader()));
  }

  /** Whether each partition has one owner, which has committed since the faults. */
  private boolean isSettled() {
    for (TopicPartition partition : partitions()) {
      long owners = members.stream().filter(each -> each.held().contains(partition)).count();
      if (owners != 1 || !groups.isCommittedSince(new Place(name, partition), run.peaceNanos())) {
        return false;
      }
    }
    return leader() >= 0
        && run
            .operator()
            .ask(leader(), new ListGroupsRequestData(), ListGroupsResponseData.class)
            .stream()
            .flatMap(response -> response.groups().stream())
            .anyMatch(each -> each.groupId().equals(name) && each.groupState().equals("Stable"));
  }

  /** Looks at what is committed; whether it was told. */
  private boolean look(Client client, int node) {
    return node >= 0 && GroupLooks.look(this, client, node, name, partitions()).isPresent();
  }

  @Override
  public void check() {
    if (!groups.anomalies().isEmpty()) {
      throw new AssertionError(groups.anomalies());
    }
    run.count("commits acknowledged", groups.acknowledged());
    run.count("commits refused", groups.refused());
  }

  @Override
  public String state() {
    return groups.anomalies();
  }

  // --- what the members use

  Simulation simulation() {
    return run;
  }

  /** Whether members stay, and do not sleep. */
  boolean isCalm() {
    return run.nodes().isHealed() || aimedFaults > 0;
  }

  GroupHistory groups() {
    return groups;
  }

  List<GroupMember> members() {
    return members;
  }

  /**
   * Whether no epoch of a group is ever used twice: a group that has lost its last member and goes
   * on in the other protocol begins to count anew.
   */
  boolean hasEpochsOnce() {
    return protocols != Protocols.BOTH;
  }

  List<String> subscribed() {
    return SUBSCRIBED;
  }

  /** All that there is to be read, in an order of its own. */
  List<TopicPartition> partitions() {
    return SUBSCRIBED.stream().flatMap(topic -> run.partitions(topic).stream()).toList();
  }

  Uuid idOf(String topic) {
    return ids.getOrDefault(topic, Uuid.ZERO_UUID);
  }

  String nameOf(Uuid id) {
    return ids.entrySet().stream()
        .filter(entry -> entry.getValue().equals(id))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("of " + id);
  }

  /** Where a group's partition is as a node knows it. */
  private Optional<PartitionImage> coordinator(ClusterImage image, String group) {
    return image
        .topicByName(Topic.GROUP_METADATA_TOPIC_NAME)
        .map(topic ->
            topic.partitions().get(Coordinator.partitionOf(group, topic.partitions().size())));
  }

  /** The coordinator's node; -1 if there is none. */
  int leader() {
    return run.coordinator(Topic.GROUP_METADATA_TOPIC_NAME, name);
  }

  private Optional<Integer> leaderEpoch(int node, String group) {
    ToIntFunction<PartitionImage> epoch = PartitionImage::leaderEpoch;
    return run.nodes()
        .image(node)
        .flatMap(image -> coordinator(image, group))
        .map(epoch::applyAsInt);
  }

  /** A client is about to ask a node about a group. */
  Asked asking(int node, String group) {
    return new Asked(node, leaderEpoch(node, group).orElse(-1), run.now());
  }

  /** A coordinator has responded as only one does that has loaded its groups. */
  void decided(Asked asked, String group) {
    if (leaderEpoch(asked.node(), group).equals(Optional.of(asked.leaderEpoch()))) {
      loaded.add(new Loaded(group, asked.node(), asked.leaderEpoch()));
    }
  }

  /** Whether the coordinator surely had loaded its groups when it was asked. */
  boolean wasLoaded(Asked asked, String group) {
    return loaded.contains(new Loaded(group, asked.node(), asked.leaderEpoch()));
  }

  /** The client has the response. */
  Told told(Asked asked, String group) {
    return new Told(leaderEpoch(asked.node(), group).orElse(Integer.MAX_VALUE), run.now());
  }
}
