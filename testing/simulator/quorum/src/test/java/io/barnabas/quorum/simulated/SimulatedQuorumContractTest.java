package io.barnabas.quorum.simulated;

import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.world.World;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

class SimulatedQuorumContractTest extends QuorumContract {
  private static final Seeds SEEDS = Seeds.atLeast(10);

  @Override
  void with(Body body) {
    for (long seed : SEEDS) {
      SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
      Nodes nodes = new SimulatedNodes(world);
      world.run(() -> body.run(nodes));
    }
  }

  private static final class SimulatedNodes implements Nodes {
    private final SimulatedWorld world;
    private final List<QuorumMember> members =
        IntStream.rangeClosed(1, 3).mapToObj(id -> Cluster.member(id, id)).toList();
    private final SimulatedQuorum quorum;

    SimulatedNodes(SimulatedWorld world) {
      this.world = world;
      quorum =
          new SimulatedQuorum(
              world,
              SimulatedQuorumOptions.defaults()
                  .withResponseFaults(DelayRange.ofMicros(0, 5_000), 0)
                  .withSnapshotsAfter(7),
              members);
    }

    @Override
    public World world() {
      return world;
    }

    @Override
    public List<QuorumMember> members() {
      return members;
    }

    @Override
    public Quorum open(QuorumMember member) {
      return quorum.open(world.machine("n" + member.nodeId()), member);
    }

    @Override
    public int maxEntryBytes() {
      return SimulatedQuorum.MAX_ENTRY_BYTES;
    }

    @Override
    public void isolate(QuorumMember member) {
      withEachOther(member, world::cut);
    }

    @Override
    public void heal(QuorumMember member) {
      withEachOther(member, world::heal);
    }

    private void withEachOther(QuorumMember member, BiConsumer<String, String> machines) {
      members.stream()
          .filter(other -> !other.equals(member))
          .forEach(other -> machines.accept("n" + member.nodeId(), "n" + other.nodeId()));
    }
  }
}
