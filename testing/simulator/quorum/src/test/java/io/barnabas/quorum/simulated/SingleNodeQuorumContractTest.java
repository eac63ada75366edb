package io.barnabas.quorum.simulated;

import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SingleNodeQuorumContractTest extends QuorumContract {
  private static final SingleNodeOptions OPTIONS = new SingleNodeOptions(100, 1 << 20, 16);

  @TempDir Path directory;

  @Override
  void with(Body body) throws Exception {
    body.run(new OneNode(RealWorld.create(), directory));
  }

  private record OneNode(World world, Path directory) implements Nodes {
    @Override
    public List<QuorumMember> members() {
      return List.of(new QuorumMember(1, new UUID(1, 1), "n1", 9093));
    }

    @Override
    public Quorum open(QuorumMember member) throws IOException {
      return SingleNodeQuorum.open(world, member, directory.resolve("quorum"), OPTIONS);
    }

    @Override
    public int maxEntryBytes() {
      return OPTIONS.maxEntryBytes();
    }

    @Override
    public void isolate(QuorumMember member) {
      // There is no other member.
    }

    @Override
    public void heal(QuorumMember member) {
      // Nothing was cut.
    }
  }
}
