package io.barnabas.quorum.ratis;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.ExistingData.Plan;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisOptions.Voter;
import io.barnabas.quorum.ratis.group.NewGroup;
import io.barnabas.quorum.ratis.rpc.ControllerDiscovery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.rpc.MembershipStatus;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.ClusterIds;
import io.barnabas.quorum.ratis.storage.Generation;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the cluster that a node with an empty metadata directory belongs to, or bootstraps a new
 * one. Only the voter with the lowest id bootstraps, and only when all voters respond that they
 * have no cluster and no partitions. It stores the cluster with all its voters, and the other nodes
 * store the same after their next query. A node that is listed there is an initial voter; any other
 * node starts as an observer. A crash after any step is safe: stored results remain, and the node
 * repeats the remaining queries.
 *
 * <p>A cluster that is taken over from Kafka starts with the state in its takeover plan. The lowest
 * voter then bootstraps it alone, and the other nodes join.
 */
final class Bootstrap {
  private final RatisOptions options;
  private final QuorumMember self;
  private final ControllerDiscovery discovery;

  Bootstrap(RatisOptions options, QuorumMember self, MembershipRpc rpc) {
    this.options = options;
    this.self = self;
    discovery = new ControllerDiscovery(options, rpc);
  }

  ControllerDiscovery discovery() {
    return discovery;
  }

  /**
   * The result of querying the voters once: the node's cluster, or the reason why it must keep
   * waiting.
   *
   * @param afterLongWait the message that replaces the obstacle once the wait is longer than a
   *     normal restart
   */
  record Round(Optional<ClusterFile> cluster, String obstacle, Optional<String> afterLongWait) {
    /** Creates a result whose obstacle message stays the same however long the node waits. */
    Round(Optional<ClusterFile> cluster, String obstacle) {
      this(cluster, obstacle, Optional.empty());
    }
  }

  /**
   * Reads the cluster file from the metadata directory, or returns empty if there is none. Throws
   * if it belongs to another node or to another cluster than the configured one.
   */
  Optional<ClusterFile> readClusterFile() throws IOException {
    Optional<ClusterFile> file = ClusterFile.read(options.directory());
    if (file.isPresent()) {
      ClusterFile cluster = file.get();
      if (!PeerNames.isSameMember(cluster.self(), self)) {
        throw new IOException(
            ("The quorum's directory %s belongs to node %s with directory id %s, but this is node"
                    + " %s with %s; give each node the directories that are its own")
                .formatted(
                    options.directory(),
                    cluster.self().nodeId(),
                    cluster.self().directoryId(),
                    self.nodeId(),
                    self.directoryId()));
      }
      checkClusterId(cluster.clusterId());
    }
    return file;
  }

  private void checkClusterId(UUID found) throws IOException {
    if (options.clusterId().isPresent() && !options.clusterId().get().equals(found)) {
      throw new IOException(
          "%s the cluster %s, but the quorum belongs to %s"
              .formatted(
                  options
                      .existingData()
                      .orphans()
                      .map("The data in %s is of"::formatted)
                      .orElse("This node is for"),
                  ClusterIds.text(options.clusterId().get()),
                  ClusterIds.text(found)));
    }
  }

  /**
   * Queries all voters once, and joins or bootstraps a cluster if their responses allow that. The
   * resulting cluster is stored on disk.
   *
   * @param veto supplies a reason, if any, why this node must not bootstrap a cluster although all
   *     voters agree
   */
  Round discoverOrBootstrapCluster(Supplier<Optional<String>> veto) throws IOException {
    Optional<InitialState> alone = options.existingData().standaloneState();
    if (alone.isPresent()) {
      return bootstrapFromStandalone(alone.get());
    }
    MembershipQuery query = new MembershipQuery(Kind.GREET, Optional.empty(), self, false);
    Map<Voter, Response> responses =
        discovery.queryControllers(query, discovery.configuredControllers()).join();
    List<UUID> clusters =
        responses.values().stream()
            .flatMap(response -> response.clusterId().stream())
            .distinct()
            .toList();
    if (clusters.size() > 1) {
      throw new IOException(
          "The voters of %s belong to different clusters: %s"
              .formatted(options.votersSetting(), describe(responses)));
    }
    if (clusters.size() == 1) {
      checkClusterId(clusters.get(0));
      return join(clusters.get(0), mostAuthoritativeResponse(responses.values()).orElseThrow());
    }
    return bootstrapIfAllAgree(responses, veto.get());
  }

  /**
   * Returns why this node objects to bootstrapping a new cluster, such as having partitions of an
   * existing one, or an empty string if it does not. A voter sends this in its response to a
   * greeting.
   */
  String objectionToNewCluster() {
    return options
        .existingData()
        .orphans()
        .map(directory ->
            ("node %s has partitions of the cluster %s in %s, and no controller that responds"
                    + " has that cluster's metadata. Start a controller with its metadata"
                    + " directory, mounted or restored from a backup. A new cluster begins only if"
                    + " all data directories are empty")
                .formatted(
                    self.nodeId(), ClusterIds.text(options.clusterId().orElseThrow()), directory))
        .or(this::planObjection)
        .orElse("");
  }

  /**
   * Returns the objection that a node with a takeover plan raises against a bootstrap without that
   * plan. All nodes with the same plan produce the same text, and therefore ignore each other's
   * objection.
   */
  private Optional<String> planObjection() {
    return options
        .existingData()
        .plan()
        .map(plan ->
            ("another voter was taken over from Kafka with the plan %s, and this node was not."
                    + " Run 'barnabas takeover apply' with one plan on all nodes")
                .formatted(plan.name()));
  }

  private Optional<String> objectionToNewCluster(Map<Voter, Response> responses) {
    return Stream.concat(
            Stream.of(objectionToNewCluster()), responses.values().stream().map(Response::refusal))
        .filter(text -> !text.isEmpty() && !planObjection().equals(Optional.of(text)))
        .findFirst();
  }

  /**
   * Bootstraps a new cluster if all voters have responded, none objects, they name the same voters,
   * and this node has the lowest id. Otherwise returns the reason to wait. None of the responding
   * voters may belong to a cluster.
   */
  Round bootstrapIfAllAgree(Map<Voter, Response> responses, Optional<String> veto)
      throws IOException {
    Optional<String> objection = objectionToNewCluster(responses);
    if (objection.isPresent()) {
      return new Round(Optional.empty(), objection.get());
    }
    List<Voter> missing = votersWithoutResponse(responses);
    if (!missing.isEmpty()) {
      return new Round(Optional.empty(), missingVotersMessage(missing));
    }
    Optional<Voter> differing =
        responses.entrySet().stream()
            .filter(response -> !namesSameVoters(response.getValue()))
            .map(Map.Entry::getKey)
            .findFirst();
    if (differing.isPresent()) {
      Response response = Objects.requireNonNull(responses.get(differing.get()));
      return new Round(
          Optional.empty(), differingVotersMessage(differing.get(), ids(response.voters())));
    }
    if (discovery.configuredControllers().isEmpty()) {
      return new Round(Optional.empty(), "no bootstrap server is a controller");
    }
    int lowest = discovery.configuredControllers().getFirst().nodeId();
    if (lowest != self.nodeId()) {
      return new Round(Optional.empty(), "voter %s bootstraps the cluster".formatted(lowest));
    }
    Optional<Voter> shared = responses.isEmpty() ? discovery.sharedServer() : Optional.empty();
    if (shared.isPresent()) {
      return new Round(
          Optional.empty(),
          ("the bootstrap server %s may lead to other controllers, too, and each would bootstrap"
                  + " its own cluster. Name each controller by the address that it advertises")
              .formatted(shared.get()));
    }
    if (veto.isPresent()) {
      return new Round(Optional.empty(), veto.get());
    }
    Optional<Plan> plan = options.existingData().plan();
    if (plan.isPresent()) {
      return bootstrapAlone(generationOf(plan.get()), plan.get().state());
    }
    List<QuorumMember> initialVoters = new ArrayList<>();
    initialVoters.add(self);
    responses.values().forEach(response -> initialVoters.add(response.self()));
    initialVoters.sort(Comparator.comparingInt(QuorumMember::nodeId));
    UUID clusterId = options.clusterId().orElseGet(options.newClusterId());
    return storeCluster(new ClusterFile(clusterId, self, initialVoters, false));
  }

  /**
   * Builds the message that the node is waiting for these voters. For a takeover it adds advice to
   * change the settings, because no command can remove a voter before the quorum has started.
   */
  private String missingVotersMessage(List<Voter> missing) {
    String waiting =
        ("the voters %s do not respond yet. This node joins their cluster if they have one."
                + " A new cluster begins once all voters run")
            .formatted(missing);
    return options.existingData().plan().isEmpty()
        ? waiting
        : ("%s. If one is gone for good, name only the others in controller.quorum.voters on all"
                + " nodes, and restart them")
            .formatted(waiting);
  }

  /**
   * Builds the message that another voter lists different voters than this node. With bootstrap
   * servers a shorter list is normal, because a server is listed only after it has responded.
   */
  private String differingVotersMessage(Voter other, List<Integer> its) {
    List<Integer> own = ids(discovery.configuredControllersAsMembers());
    if (options.hasBootstrapServers() && own.containsAll(its)) {
      return ("voter %s has not reached the controllers %s yet. If that lasts, check its network"
              + " and its %s")
          .formatted(
              other,
              own.stream().filter(id -> !its.contains(id)).toList(),
              options.votersSetting());
    }
    return "voter %s has another %s (%s) than this node (%s); it has to be the same for all"
        .formatted(other, options.votersSetting(), its, own);
  }

  private List<Voter> votersWithoutResponse(Map<Voter, Response> responses) {
    return Stream.concat(
            discovery.configuredControllers().stream(),
            discovery.unidentifiedBootstrapServers().stream())
        .filter(voter -> voter.nodeId() != self.nodeId() && !responses.containsKey(voter))
        .toList();
  }

  /**
   * Turns this standalone node into the first voter of a quorum that other nodes then join. Each
   * other voter must first confirm that it has no cluster: if this node's files are an old copy,
   * the other voters may already run the cluster.
   */
  private Round bootstrapFromStandalone(InitialState alone) throws IOException {
    UUID clusterId = options.clusterId().orElseThrow();
    if (!options.roles().isController()) {
      throw new IOException(
          "The cluster's metadata is on node "
              + self.nodeId()
              + ", so controller.quorum.voters has to name it as well");
    }
    MembershipQuery query = new MembershipQuery(Kind.GREET, Optional.of(clusterId), self, false);
    Map<Voter, Response> responses =
        discovery.queryControllersWithLongTimeout(query, discovery.configuredControllers()).join();
    for (var response : responses.entrySet()) {
      if (response.getValue().clusterId().isPresent()) {
        UUID other = response.getValue().clusterId().get();
        throw new IOException(
            other.equals(clusterId)
                ? "Voter "
                    + response.getKey()
                    + " belongs to this cluster already, so this node's metadata is an old copy,"
                    + " from when it was alone; to have it join the others, empty its data"
                    + " directory"
                : "This node has the data of the cluster "
                    + ClusterIds.text(clusterId)
                    + ", but voter "
                    + response.getKey()
                    + " that of "
                    + ClusterIds.text(other)
                    + "; two clusters cannot become one: a node that is to join another one's"
                    + " cluster needs an empty data directory");
      }
    }
    Optional<String> objection = objectionToNewCluster(responses);
    if (objection.isPresent()) {
      return new Round(Optional.empty(), objection.get());
    }
    List<Voter> missing = votersWithoutResponse(responses);
    if (!missing.isEmpty()) {
      return new Round(
          Optional.empty(),
          "this node was alone until now, and the voters "
              + missing
              + " do not respond; start them, new ones with empty data directories. One"
              + " that belongs"
              + " to this cluster already would say that this node's metadata is an old copy");
    }
    return bootstrapAlone(Generation.first(clusterId), alone);
  }

  /**
   * Bootstraps the quorum from the given state, with this node as the only voter. The other
   * configured voters are recorded as invited, so that they become voters after joining.
   */
  private Round bootstrapAlone(Generation generation, InitialState state) throws IOException {
    UUID clusterId = options.clusterId().orElseThrow();
    List<Integer> invited =
        discovery.configuredControllers().stream()
            .map(Voter::nodeId)
            .filter(id -> id != self.nodeId())
            .toList();
    ClusterFile bootstrapped =
        new ClusterFile(clusterId, self, List.of(self), true, generation, 0, invited, false);
    NewGroup.bootstrap(options.directory(), bootstrapped, state, state.epoch());
    return new Round(Optional.of(bootstrapped), "");
  }

  /**
   * Returns the first generation of a cluster that is taken over from Kafka. Its Raft group id
   * contains the plan's digest, so other nodes can check which plan the cluster started with.
   */
  private Generation generationOf(Plan plan) {
    UUID clusterId = options.clusterId().orElseThrow();
    return new Generation(0, new UUID(plan.digest(), clusterId.getLeastSignificantBits()));
  }

  /**
   * Throws if a node that was taken over from Kafka must not join this cluster, because the cluster
   * started with another plan and its metadata may not describe this node's partitions. Also throws
   * if the node is already a voter: its takeover was then undone and repeated, so it has lost its
   * votes.
   */
  private void checkPlan(Plan plan, Generation found, boolean isVoter) throws IOException {
    if (isVoter || !found.equals(generationOf(plan))) {
      throw new IOException(
          ("This node was taken over from Kafka with the plan %s, but %s. Run 'barnabas takeover"
                  + " undo' on all nodes and begin again, or give this node empty data directories,"
                  + " so that it copies its partitions from the others")
              .formatted(
                  plan.name(),
                  isVoter
                      ? "it has been a voter of the cluster before"
                      : "the cluster did not begin with that plan"));
    }
  }

  /**
   * Stores the cluster that another node has reported as this node's cluster. An initial voter does
   * so at once. Any other node waits until the reporting node takes part in the quorum, because the
   * voters may be about to re-bootstrap.
   */
  private Round join(UUID clusterId, Response member) throws IOException {
    MembershipStatus standing =
        member.standing().orElseGet(() -> MembershipStatus.assumedForOldRelease(clusterId));
    boolean initialVoter =
        member.voters().stream().anyMatch(voter -> PeerNames.isSameMember(voter, self));
    Optional<Plan> plan = options.existingData().plan();
    if (plan.isPresent()) {
      checkPlan(plan.get(), standing.generation(), initialVoter);
    }
    if (!initialVoter && !standing.settled()) {
      return new Round(
          Optional.empty(), "the voters with the cluster's metadata have not agreed yet");
    }
    return storeCluster(
        new ClusterFile(
            clusterId,
            self,
            member.voters(),
            false,
            standing.generation(),
            0,
            standing.invited(),
            false));
  }

  private boolean namesSameVoters(Response response) {
    return ids(response.voters()).equals(ids(discovery.configuredControllersAsMembers()));
  }

  /**
   * Returns the voters' node ids in ascending order. Voter lists are compared without addresses,
   * because nodes may reach each other by different addresses.
   */
  private static List<Integer> ids(List<QuorumMember> voters) {
    return voters.stream().map(QuorumMember::nodeId).sorted().toList();
  }

  private Round storeCluster(ClusterFile file) throws IOException {
    file.write(options.directory());
    return new Round(Optional.of(file), "");
  }

  /**
   * Returns the most authoritative response: from a node that takes part in its quorum, then of the
   * latest generation, then from the leader. A generation that has not started yet ranks lower,
   * because it may have been created by mistake while the other controllers were unreachable but
   * running.
   */
  static Optional<Response> mostAuthoritativeResponse(Collection<Response> responses) {
    return responses.stream()
        .filter(response -> response.standing().isPresent())
        .max(
            Comparator.comparing(Response::isSettled)
                .thenComparingInt(Bootstrap::generationNumber)
                .thenComparing(Response::leads));
  }

  /**
   * Returns whether a majority of a generation's voters take part in its quorum. Such a generation
   * serves clients or is about to, so no later re-bootstrap overrules it.
   *
   * @param more a member that takes part in addition to the responding ones
   */
  static boolean hasRunningMajority(
      Generation generation, Collection<Response> responses, Optional<QuorumMember> more) {
    List<Response> there =
        responses.stream()
            .filter(response -> response.isSettled() && response.belongsToGeneration(generation))
            .toList();
    List<QuorumMember> members =
        Stream.concat(there.stream().map(Response::self), more.stream()).toList();
    return there.stream()
        .map(Response::voters)
        .anyMatch(voters ->
            2 * voters.stream().filter(voter -> PeerNames.isIn(members, voter)).count()
                > voters.size());
  }

  /**
   * Finds a controller whose earlier generation of this cluster still runs with a majority of its
   * voters. That overrules this node's re-bootstrap, which was done by mistake while those voters
   * were unreachable.
   */
  static Optional<Response> findOverrulingController(
      ClusterFile own, Collection<Response> responses) {
    return responses.stream()
        .filter(response -> response.clusterId().equals(Optional.of(own.clusterId())))
        .filter(Response::isSettled)
        .filter(response -> {
          Generation other = response.standing().orElseThrow().generation();
          return own.generation().isLaterThan(other)
              && hasRunningMajority(other, responses, Optional.empty());
        })
        .findFirst();
  }

  private static int generationNumber(Response response) {
    return response.standing().orElseThrow().generation().number();
  }

  /**
   * Checks whether any responding voters belong to another cluster than this node's directory.
   *
   * @return a message that lists their clusters, or empty if none does
   * @throws IOException if a majority of all voters do
   */
  Optional<String> checkForOtherClusters(ClusterFile cluster, Map<Voter, Response> responses)
      throws IOException {
    long others =
        responses.values().stream()
            .flatMap(response -> response.clusterId().stream())
            .filter(id -> !id.equals(cluster.clusterId()))
            .count();
    if (others == 0) {
      return Optional.empty();
    }
    String text =
        "The quorum's directory %s is of the cluster %s, but voters belong to another one: %s"
            .formatted(
                options.directory(), ClusterIds.text(cluster.clusterId()), describe(responses));
    if (2 * others > options.voters().size()) {
      throw new IOException(
          text
              + "; correct "
              + options.votersSetting()
              + ", or, if this node is to join them without its"
              + " data, give it a data directory that is empty as a whole");
    }
    return Optional.of(text);
  }

  private static String describe(Map<Voter, Response> responses) {
    List<String> texts = new ArrayList<>();
    responses.forEach((voter, response) ->
        texts.add(voter + " to " + response.clusterId().map(ClusterIds::text).orElse("none")));
    return String.join(", ", texts);
  }
}
