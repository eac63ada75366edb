package io.barnabas.quorum.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.MembershipException;
import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What {@link Quorum} promises, as tests that each implementation passes. */
abstract class QuorumContract {
  private static final long POLL_NANOS = 2_000_000;

  /** The lag of a member that hears its leader falls below this after each heartbeat. */
  private static final long LONG_LAG_MS = 200;

  /** The nodes of one quorum, to which nothing has happened yet. */
  interface Nodes {
    /** Their world. */
    World world();

    /** Their members, all of them voters. */
    List<QuorumMember> members();

    /** Opens a node whose last quorum, if there was one, is closed. */
    Quorum open(QuorumMember member) throws IOException;

    /** A longer entry is refused. */
    int maxEntryBytes();

    /** Cuts a member off: it hears no other member, and no other member hears it. */
    void isolate(QuorumMember member);

    /** Ends {@link #isolate}. */
    void heal(QuorumMember member);
  }

  /** A test. */
  @FunctionalInterface
  interface Body {
    void run(Nodes nodes) throws Exception;
  }

  /** Runs a test, perhaps several times. Snapshots are taken of a few entries. */
  abstract void with(Body body) throws Exception;

  /** All nodes, and what each was told. */
  private record Running(Nodes nodes, List<Quorum> quorums, List<Told> listeners) {
    static Running start(Nodes nodes) throws IOException {
      List<Quorum> quorums = new ArrayList<>();
      for (QuorumMember member : nodes.members()) {
        quorums.add(nodes.open(member));
      }
      List<Told> listeners = new ArrayList<>();
      for (Quorum quorum : quorums) {
        Told listener = new Told();
        quorum.start(listener);
        listeners.add(listener);
      }
      return new Running(nodes, quorums, listeners);
    }

    void await(BooleanSupplier condition) {
      while (!condition.getAsBoolean()) {
        nodes.world().threads().sleep(POLL_NANOS);
      }
    }

    /** The node that decides; its listener knows. */
    int awaitActive() {
      return awaitActive(node -> true);
    }

    int awaitActive(IntPredicate among) {
      int[] active = {-1};
      await(() -> {
        active[0] =
            IntStream.range(0, listeners.size())
                .filter(among)
                .filter(node -> listeners.get(node).leadership().active())
                .filter(node -> quorums.get(node).leadership().active())
                .findFirst()
                .orElse(-1);
        return active[0] >= 0;
      });
      return active[0];
    }

    CompletableFuture<Boolean> propose(int node, long expectedIndex, String entry) {
      return quorums.get(node).propose(expectedIndex, entry.getBytes(UTF_8));
    }

    void commit(int node, String name, int count) {
      for (int i = 0; i < count; i++) {
        int index = listeners.get(node).entries().size();
        assertThat(propose(node, index, name + i).join()).isTrue();
        assertThat(listeners.get(node).entries()).hasSize(index + 1).endsWith(name + i);
      }
    }

    void awaitAll(List<String> entries) {
      for (Told listener : listeners) {
        await(() -> listener.entries().size() >= entries.size());
        assertThat(listener.entries()).isEqualTo(entries);
      }
    }

    void close() throws IOException {
      for (Quorum quorum : quorums) {
        quorum.close();
      }
    }
  }

  @Test
  void oneEntryComesAfterEachAndAllNodesAreToldOfIt() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int active = all.awaitActive();
      all.commit(active, "a", 20);
      List<String> entries = all.listeners().get(active).entries();
      assertThat(all.propose(active, 3, "late").join()).isFalse();
      assertThat(all.propose(active, 21, "early").join()).isFalse();
      all.awaitAll(entries);
      for (Quorum quorum : all.quorums()) {
        assertThat(quorum.readIndex().join()).isEqualTo(20);
      }
      all.close();
      all.awaitAll(entries);
    });
  }

  @Test
  void whatAQuorumDoesNotTakeChangesNothing() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int active = all.awaitActive();
      String tooLong = "x".repeat(nodes.maxEntryBytes() + 1);
      assertThatThrownBy(all.propose(active, 0, tooLong)::join)
          .hasCauseInstanceOf(NotAppendedException.class);
      for (int node = 0; node < nodes.members().size(); node++) {
        if (node != active) {
          assertThatThrownBy(all.propose(node, 0, "elsewhere")::join)
              .hasCauseInstanceOf(NotLeadingException.class);
        }
      }
      all.commit(active, "a", 1);
      all.awaitAll(List.of("a0"));
      all.close();
    });
  }

  /** Of those that expect the same entry before them, one is taken. */
  @Test
  void moreThanCanWaitIsRefused() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int active = all.awaitActive();
      List<CompletableFuture<Boolean>> outcomes = new ArrayList<>();
      CompletableFuture<Boolean> next = all.propose(active, 0, "a0");
      while (!next.isCompletedExceptionally()) {
        outcomes.add(next);
        next = all.propose(active, 0, "a" + outcomes.size());
      }
      assertThatThrownBy(next::join).hasCauseInstanceOf(NotAppendedException.class);
      List<Boolean> taken = outcomes.stream().map(CompletableFuture::join).toList();
      assertThat(taken).containsOnlyOnce(true);
      all.awaitAll(List.of("a" + taken.indexOf(true)));
      all.close();
    });
  }

  @Test
  void aCloseCarriesOutWhatWasProposedAndTheNextStartTellsAllAgain() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int active = all.awaitActive();
      all.commit(active, "a", 20);
      all.awaitAll(all.listeners().get(active).entries());
      int epoch = all.quorums().get(active).leadership().epoch();
      CompletableFuture<Boolean> last = all.propose(active, 20, "last");
      all.quorums().get(active).close();
      assertThat(last.join()).isTrue();
      List<String> entries = all.listeners().get(active).entries();
      assertThat(entries).hasSize(21).endsWith("last");
      all.close();
      assertThatThrownBy(all.propose(active, 21, "b")::join).hasCauseInstanceOf(IOException.class);
      assertThatThrownBy(all.quorums().get(active).readIndex()::join)
          .hasCauseInstanceOf(IOException.class);
      Running again = Running.start(nodes);
      again.commit(again.awaitActive(), "b", 1);
      entries.add("b0");
      again.awaitAll(entries);
      assertThat(again.quorums().getFirst().leadership().epoch()).isGreaterThan(epoch);
      again.close();
    });
  }

  @Test
  void aQuorumStartsOnceAndRespondsOnlyFromThenOn() throws Exception {
    with(nodes -> {
      Quorum early = nodes.open(nodes.members().getFirst());
      assertThat(early.leadership()).isEqualTo(Leadership.NONE);
      assertThatThrownBy(early.propose(0, new byte[1])::join).hasCauseInstanceOf(IOException.class);
      assertThatThrownBy(early.readIndex()::join).hasCauseInstanceOf(IOException.class);
      early.close();
      Running all = Running.start(nodes);
      for (Quorum quorum : all.quorums()) {
        assertThatThrownBy(() -> quorum.start(new Told()))
            .isInstanceOf(IllegalStateException.class);
      }
      all.commit(all.awaitActive(), "a", 1);
      all.awaitAll(List.of("a0"));
      all.close();
    });
  }

  @Test
  void aLeaderHandsOverIfThereIsAnotherVoterAndGoesOnAsAFollower() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int active = all.awaitActive();
      all.commit(active, "a", 1);
      all.awaitAll(List.of("a0"));
      int epoch = all.quorums().get(active).leadership().epoch();
      boolean alone = nodes.members().size() == 1;
      assertThat(all.quorums().get(active).transferLeadership()).isEqualTo(!alone);
      if (!alone) {
        all.await(() -> !all.quorums().get(active).leadership().active());
      }
      int next = all.awaitActive();
      assertThat(next == active).isEqualTo(alone);
      assertThat(all.quorums().get(next).leadership().epoch() > epoch).isEqualTo(!alone);
      all.commit(next, "b", 1);
      all.awaitAll(List.of("a0", "b0"));
      all.close();
    });
  }

  /** The only member of a quorum is its majority, and is never replaced. */
  @Test
  void aLeaderThatWasCutOffAndReplacedGivesNoOldIndex() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int first = all.awaitActive();
      all.commit(first, "a", 1);
      all.awaitAll(List.of("a0"));
      Quorum old = all.quorums().get(first);
      assertThat(old.readIndex().join()).isEqualTo(1);
      nodes.isolate(nodes.members().get(first));
      // The leader has not noticed the cut yet.
      CompletableFuture<Long> early = old.readIndex();
      if (nodes.members().size() == 1) {
        assertThat(early.join()).isEqualTo(1);
      } else {
        all.commit(all.awaitActive(node -> node != first), "b", 1);
        assertThatThrownBy(old.readIndex()::join).hasCauseInstanceOf(IOException.class);
        assertThatThrownBy(early::join).hasCauseInstanceOf(IOException.class);
        all.await(() -> old.status().own().lagMs() > 0);
        long lagMs = old.status().own().lagMs();
        all.await(() -> old.status().own().lagMs() > lagMs + LONG_LAG_MS);
        nodes.heal(nodes.members().get(first));
        all.awaitAll(List.of("a0", "b0"));
        all.await(() -> old.status().own().lagMs() < LONG_LAG_MS);
        assertThat(old.readIndex().join()).isEqualTo(2);
      }
      all.close();
    });
  }

  @Test
  void aLeaderKnowsTheMembersAndRefusesChangesThatCannotBe() throws Exception {
    with(nodes -> {
      Running all = Running.start(nodes);
      int active = all.awaitActive();
      all.commit(active, "a", 1);
      Quorum quorum = all.quorums().get(active);
      QuorumStatus status = quorum.status();
      assertThat(status.leadership()).isEqualTo(all.listeners().get(active).leadership());
      assertThat(status.committedIndex()).isEqualTo(1);
      assertThat(status.voters())
          .extracting(QuorumStatus.Progress::member)
          .containsExactlyInAnyOrderElementsOf(nodes.members());
      assertThat(status.listeners()).isEmpty();
      int leaderId = nodes.members().get(active).nodeId();
      assertThat(status.own()).isEqualTo(QuorumStatus.Own.ofLeader(leaderId));
      assertThat(all.quorums())
          .filteredOn(each -> each.status().own().vote().equals(OptionalInt.of(leaderId)))
          .hasSizeGreaterThan(nodes.members().size() / 2);
      assertRefused(quorum.addVoter(nodes.members().getFirst()));
      assertRefused(quorum.addVoter(new QuorumMember(9, new UUID(9, 9), "n9", 9)));
      assertRefused(quorum.removeVoter(9, new UUID(9, 9)));
      all.close();
    });
  }

  private static void assertRefused(CompletableFuture<Void> change) {
    assertThat(catchThrowable(change::join)).hasCauseInstanceOf(MembershipException.class);
  }
}
