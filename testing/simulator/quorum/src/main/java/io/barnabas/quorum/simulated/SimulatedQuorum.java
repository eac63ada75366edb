package io.barnabas.quorum.simulated;

import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.world.Randomness;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The quorum of a simulated cluster: the state of all its nodes together. No message passes between
 * machines that are not connected. A machine that crashes may lose its unflushed entries.
 * Deterministic for a seed of the world.
 */
public final class SimulatedQuorum {
  /** A longer entry is refused. */
  public static final int MAX_ENTRY_BYTES = 8 << 20;

  private record Key(int nodeId, UUID directoryId) {
    static Key of(QuorumMember member) {
      return new Key(member.nodeId(), member.directoryId());
    }
  }

  private final SimulatedWorld world;
  private final SimulatedQuorumOptions options;
  private final Randomness random;
  private final Map<Key, Member> members = new LinkedHashMap<>();
  private List<Member> voters = new ArrayList<>();
  private BiConsumer<List<Integer>, List<Integer>> onVoters = (_, _) -> {};

  /**
   * A quorum to which nothing has happened yet.
   *
   * @param voters 1 to {@link Quorum#MAX_VOTERS} of them
   */
  public SimulatedQuorum(
      SimulatedWorld world, SimulatedQuorumOptions options, List<QuorumMember> voters) {
    if (voters.isEmpty() || voters.size() > Quorum.MAX_VOTERS) {
      throw new IllegalArgumentException(voters.size() + " voters");
    }
    this.world = world;
    this.options = options;
    random = world.randomness();
    voters.forEach(voter -> this.voters.add(member(voter)));
  }

  /**
   * The next life of a node on a machine. A node that is no voter only listens.
   *
   * @throws IllegalStateException if its last life has neither been closed nor crashed
   */
  public Quorum open(SimulatedMachine machine, QuorumMember self) {
    return member(self).open(this, machine, () -> random.nextInt(3));
  }

  /** The node that leads. If several believe that they lead, the real leader. */
  public OptionalInt leader() {
    return leading().map(Member::nodeId).map(OptionalInt::of).orElseGet(OptionalInt::empty);
  }

  /** All nodes that believe that they lead. */
  public List<Integer> believedLeaders() {
    return leaders().map(Member::nodeId).toList();
  }

  /**
   * Has a node ask for votes now, although a leader may be there.
   *
   * @return whether it leads now: not if it does not run, has no vote, has not all entries that a
   *     majority has, or does not reach one
   */
  public boolean elect(int nodeId) {
    return voters.stream()
        .filter(voter -> voter.nodeId() == nodeId)
        .flatMap(voter -> voter.running().stream())
        .anyMatch(life -> life.campaign(true));
  }

  /** How many entries of this node have taken effect and are committed, as far as it knows. */
  public long committed(int nodeId) {
    return members.values().stream()
        .filter(member -> member.nodeId() == nodeId)
        .mapToLong(Member::committedIndex)
        .max()
        .orElse(0);
  }

  /**
   * A node's disk takes in nothing of the quorum from now on: it hears of the leader, but no entry
   * takes effect there, not even its own, and it votes for no node.
   */
  public void hang(int nodeId) {
    of(nodeId).forEach(Member::hang);
  }

  /** A node's disk responds again. */
  public void heal(int nodeId) {
    of(nodeId).forEach(Member::resume);
  }

  /** Tells a listener the voters' ids before and after each change. It must not wait. */
  public void onVoters(BiConsumer<List<Integer>, List<Integer>> listener) {
    onVoters = listener;
  }

  private Stream<Member> of(int nodeId) {
    return members().stream().filter(member -> member.nodeId() == nodeId);
  }

  private Stream<Member> leaders() {
    return members.values().stream()
        .filter(member -> member.running().filter(NodeQuorum::leads).isPresent());
  }

  private Optional<Member> leading() {
    return leaders().max(Comparator.comparingInt(Member::term));
  }

  // --- for the members

  private Member member(QuorumMember identity) {
    return members.computeIfAbsent(Key.of(identity), key -> new Member(identity));
  }

  Optional<Member> known(QuorumMember identity) {
    return Optional.ofNullable(members.get(Key.of(identity)));
  }

  SimulatedQuorumOptions options() {
    return options;
  }

  List<Member> voters() {
    return voters;
  }

  void voters(List<Member> newVoters) {
    onVoters.accept(
        voters.stream().map(Member::nodeId).toList(),
        newVoters.stream().map(Member::nodeId).toList());
    voters = List.copyOf(newVoters);
  }

  List<Member> members() {
    return List.copyOf(members.values());
  }

  /** Whether these are more than half of the voters. */
  boolean isMajority(long some) {
    return some > voters.size() / 2;
  }

  /** Whether both run, and messages get from one to the other. */
  boolean areConnected(NodeQuorum a, NodeQuorum b) {
    return a.isRunning()
        && b.isRunning()
        && world.areConnected(a.machine().name(), b.machine().name());
  }

  boolean oneIn(int n) {
    return n > 0 && random.nextInt(n) == 0;
  }

  long pick(DelayRange range) {
    if (range.maxNanos() == 0) {
      // No other run changes if this kind of delay is not simulated.
      return 0;
    }
    return range.minNanos()
        + Math.floorMod(random.nextLong(), range.maxNanos() - range.minNanos() + 1);
  }

  int pickUpTo(int most) {
    return random.nextInt(most + 1);
  }
}
