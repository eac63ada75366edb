package io.barnabas.quorum.simulated;

import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.RatisQuorum;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RatisQuorumContractTest extends QuorumContract {
  private static final String HOST = "127.0.0.1";

  /** No pause of a busy machine ends a leadership, and a snapshot is taken of ten entries. */
  private static final RatisTuning TUNING = new RatisTuning(1_000, 2_000, 20, 20 << 20, 2, 1 << 10);

  /** The calls by which Raft's servers hear each other. */
  private static final List<String> CALLS =
      List.of("RaftServerImpl.appendEntries", "RaftServerImpl.requestVote");

  @TempDir Path directory;

  /** A cut holds for the whole process, so a failed test must not leave one behind. */
  @AfterEach
  void connect() {
    CALLS.forEach(CodeInjectionForTesting::remove);
  }

  @Override
  void with(Body body) throws Exception {
    body.run(new ThreeNodes(RealWorld.create(), directory, members()));
  }

  private static List<QuorumMember> members() {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(id -> new QuorumMember(id, new UUID(id, id), HOST, FreePorts.one()))
        .toList();
  }

  /**
   * Waits until a closed quorum's port is free. The JDK releases a closed channel's socket only at
   * the next turn of its selector. Only tests open a quorum twice in one process.
   */
  private static void awaitFree(int port) throws IOException {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return;
      } catch (BindException e) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      }
    }
  }

  private record ThreeNodes(World world, Path directory, List<QuorumMember> members)
      implements Nodes {
    @Override
    public Quorum open(QuorumMember member) throws IOException {
      awaitFree(member.port());
      return RatisQuorum.open(
          world,
          new RatisOptions(
              directory.resolve("node-" + member.nodeId()),
              member.nodeId(),
              member.directoryId(),
              UUID::randomUUID,
              Optional.empty(),
              HOST,
              member.port(),
              HOST,
              member.port(),
              members.stream()
                  .map(each -> new RatisOptions.Voter(each.nodeId(), HOST, each.port()))
                  .toList(),
              Optional.empty(),
              TUNING));
    }

    @Override
    public int maxEntryBytes() {
      return TUNING.maxEntryBytes();
    }

    @Override
    public void isolate(QuorumMember member) {
      String idPrefix = member.nodeId() + "-";
      for (String call : CALLS) {
        CodeInjectionForTesting.put(
            call,
            (local, remote, request) -> {
              if (local.toString().startsWith(idPrefix)
                  != String.valueOf(remote).startsWith(idPrefix)) {
                throw new IllegalStateException("Cut off");
              }
              return true;
            });
      }
    }

    @Override
    public void heal(QuorumMember member) {
      CALLS.forEach(CodeInjectionForTesting::remove);
    }
  }
}
