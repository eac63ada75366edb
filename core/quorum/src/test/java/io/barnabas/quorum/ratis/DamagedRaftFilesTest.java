package io.barnabas.quorum.ratis;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each kind of file of one voter is damaged in each way. The voter gets all entries and its vote
 * again: by itself, or after it has named the file and a remedy.
 */
@Tag("slow")
class DamagedRaftFilesTest {
  private static final int VICTIM = 3;
  private static final long PATIENCE_SECONDS = 60;
  private static final int MAX_ROUNDS = 50;

  /** Snapshots and closed segments after a few entries. */
  private static final RatisTuning TUNING = new RatisTuning(150, 300, 20, 20 << 20, 40, 1 << 10);

  private enum Kind {
    CLUSTER_FILE("cluster.properties"),
    VOTE("raft-meta"),
    MEMBERS("raft-meta.conf"),
    OPEN_SEGMENT("log_inprogress_[0-9]+"),
    CLOSED_SEGMENT("log_[0-9]+-[0-9]+"),
    SNAPSHOT("snapshot.[0-9]+_[0-9]+"),
    SNAPSHOT_SUM("snapshot.*md5"),
    WHOLE_FOLDER(".*");

    final String pattern;

    Kind(String pattern) {
      this.pattern = pattern;
    }
  }

  private enum Damage {
    MISSING,
    EMPTY,
    SHORTER,
    BIT,
    OLDER
  }

  @TempDir Path root;
  private final List<String> entries = new ArrayList<>();

  @Test
  @Tag("soak")
  void aVoterLosesNothingAndTakesPartAgain() throws Exception {
    run(List.of(Kind.values()), List.of(Damage.values()));
  }

  @Test
  void aVoterWithAShorterFileLosesNothingAndTakesPartAgain() throws Exception {
    run(List.of(Kind.VOTE, Kind.OPEN_SEGMENT, Kind.SNAPSHOT), List.of(Damage.SHORTER));
  }

  /** Ratis stores the leader's snapshot first, and ends the open segment afterwards. */
  @Test
  void aVoterThatDiedWhileItInstalledASnapshotStartsByItself() throws Exception {
    try (TestNodes nodes = new TestNodes(root, TUNING, 3, 0)) {
      nodes.start(1, 2, 3);
      commit(nodes);
      nodes.stop(VICTIM);
      Path current = files(nodes, Kind.VOTE).getFirst().resolveSibling("");
      assertThat(files(nodes, Kind.OPEN_SEGMENT)).isNotEmpty();
      for (int i = 0; i < 2 * TUNING.snapshotAfterEntries(); i++) {
        entries.add("later " + i);
        nodes.commit(entries.getLast());
      }
      nodes.stop(1);
      Path from = nodes.directory(1);
      Path group = ClusterFile.read(from).orElseThrow().raftDirectory(from);
      try (Stream<Path> snapshots = Files.list(group.resolve("sm"))) {
        for (Path file : snapshots.toList()) {
          Files.copy(file, current.resolveSibling("sm").resolve(file.getFileName()));
        }
      }
      Files.copy(
          group.resolve("current/raft-meta"), current.resolve("raft-meta"), REPLACE_EXISTING);
      assertThat(files(nodes, Kind.SNAPSHOT)).isNotEmpty();
      nodes.start(1);

      assertThat(start(nodes)).isEmpty();
      commit(nodes);
      nodes.stop(VICTIM);
      assertThat(start(nodes)).isEmpty();
      commit(nodes);
    }
  }

  /** Without the file, the voter knows only the bootstrap's voters, which had its former disk. */
  @Test
  void theRemedyForAMissingFileOfMembersLasts() throws Exception {
    try (TestNodes nodes = new TestNodes(root, TUNING, 3, 0)) {
      nodes.start(1, 2, 3);
      commit(nodes);
      nodes.stop(VICTIM);
      nodes.loseDisk(VICTIM);
      nodes.start(VICTIM);
      for (int i = 0; i < TUNING.snapshotAfterEntries(); i++) {
        commit(nodes);
      }
      damage(nodes, Kind.MEMBERS, Damage.MISSING);
      RatisQuorum.declareRestored(nodes.directory(VICTIM));
      assertThat(start(nodes)).isEmpty();
      commit(nodes);

      nodes.stop(VICTIM);
      assertThat(files(nodes, Kind.MEMBERS)).isNotEmpty();
      assertThat(start(nodes)).isEmpty();
    }
  }

  private void run(List<Kind> kinds, List<Damage> damages) throws Exception {
    try (TestNodes nodes = new TestNodes(root, TUNING, 3, 0)) {
      nodes.start(1, 2, 3);
      for (Kind kind : kinds) {
        for (Damage damage : damages) {
          try {
            damage(nodes, kind, damage);
            restart(nodes, kind, damage);
            commit(nodes);
          } catch (AssertionError | IOException | RuntimeException e) {
            throw new AssertionError(kind + " " + damage, e);
          }
        }
      }
      for (int node = 1; node <= 3; node++) {
        nodes.get(node).witness().await(seen -> seen.entries().equals(entries));
      }
    }
    IO.println("Damaged Raft files: %s cells".formatted(kinds.size() * damages.size()));
  }

  /** Commits an entry, and waits until the victim has all entries and its vote. */
  private void commit(TestNodes nodes) throws IOException {
    String entry = entries.size() + "x".repeat(900);
    nodes.commit(entry);
    entries.add(entry);
    await(
        nodes,
        "has all entries",
        () -> nodes.get(VICTIM).witness().seen().entries().equals(entries));
    await(nodes, "votes", () -> votes(nodes));
  }

  private static boolean votes(TestNodes nodes) {
    var voters = nodes.get(nodes.awaitActive()).quorum().status().voters();
    return nodes.get(VICTIM).quorum().node().wasStartedAsVoter()
        && voters.size() == 3
        && voters.stream()
            .anyMatch(each -> each.member().directoryId().equals(nodes.directoryId(VICTIM)));
  }

  private static void await(TestNodes nodes, String what, BooleanSupplier condition) {
    long deadline = nodes.world.clock().nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!condition.getAsBoolean()) {
      assertThat(nodes.get(VICTIM).witness().seen().failures()).isEmpty();
      assertThat(nodes.world.clock().nanoTime()).as("the voter " + what).isLessThan(deadline);
      nodes.world.threads().sleep(2_000_000);
    }
  }

  /** The victim's files of a kind, of which only the newest counts. */
  private static List<Path> files(TestNodes nodes, Kind kind) throws IOException {
    Path directory = nodes.directory(VICTIM);
    Path group = ClusterFile.read(directory).orElseThrow().raftDirectory(directory);
    List<Path> all = new ArrayList<>(List.of(directory.resolve("cluster.properties")));
    for (String folder : List.of("current", "sm")) {
      try (Stream<Path> files = Files.list(group.resolve(folder))) {
        files.forEach(all::add);
      }
    }
    all.removeIf(file -> !file.getFileName().toString().matches(kind.pattern));
    // A snapshot that was set aside is never written again, so an emptied one stays empty.
    all.removeIf(file -> file.toString().endsWith(".doubtful"));
    all.sort(Comparator.comparingLong(DamagedRaftFilesTest::index));
    return kind == Kind.WHOLE_FOLDER || all.isEmpty() ? all : List.of(all.getLast());
  }

  private static long index(Path file) {
    String name = file.getFileName().toString().replace(".md5", "");
    return Long.parseLong("0" + name.replaceAll("^.*[^0-9]", ""));
  }

  private static byte[] content(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = bytes.length;
    // An open segment is filled with zeros in advance.
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return file.toString().contains("inprogress") ? Arrays.copyOf(bytes, end) : bytes;
  }

  /**
   * Stops the victim when its files of a kind have content. Ratis takes snapshots and rolls
   * segments in its own time, and does not write a file again that an earlier cell has harmlessly
   * emptied.
   */
  private void stopWithContent(TestNodes nodes, Kind kind) throws Exception {
    nodes.stop(VICTIM);
    for (int round = 0; !hasContent(files(nodes, kind)); round++) {
      assertThat(round)
          .as("rounds until %s have content", files(nodes, kind))
          .isLessThan(MAX_ROUNDS);
      // A file that an earlier cell has removed may be missed only now.
      restart(nodes, kind, Damage.MISSING);
      beginTerm(nodes);
      for (int i = 0; i < 3; i++) {
        commit(nodes);
      }
      nodes.stop(VICTIM);
    }
  }

  private static boolean hasContent(List<Path> files) throws IOException {
    for (Path file : files) {
      if (content(file).length == 0) {
        return false;
      }
    }
    return !files.isEmpty();
  }

  private void damage(TestNodes nodes, Kind kind, Damage damage) throws Exception {
    Map<Path, byte[]> older = new HashMap<>();
    if (damage == Damage.OLDER) {
      stopWithContent(nodes, kind);
      for (Path file : files(nodes, kind)) {
        older.put(file, Files.readAllBytes(file));
      }
      nodes.start(VICTIM);
      beginTerm(nodes);
    }
    commit(nodes);
    commit(nodes);
    stopWithContent(nodes, kind);
    for (Path file : files(nodes, kind)) {
      byte[] bytes = content(file);
      switch (damage) {
        case MISSING, OLDER -> Files.delete(file);
        case EMPTY -> Files.write(file, new byte[0]);
        case SHORTER -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        case BIT -> {
          bytes[bytes.length / 2] ^= 1;
          Files.write(file, bytes);
        }
      }
    }
    for (Map.Entry<Path, byte[]> each : older.entrySet()) {
      Files.write(each.getKey(), each.getValue());
    }
  }

  /** A new term rewrites the files of the vote and the members. */
  private static void beginTerm(TestNodes nodes) {
    nodes.get(nodes.awaitActive()).quorum().transferLeadership();
  }

  /** Starts the victim, and does what it asks for. */
  private void restart(TestNodes nodes, Kind kind, Damage damage) throws Exception {
    Path directory = nodes.directory(VICTIM);
    if (!RatisQuorum.hasClusterFile(directory)) {
      // The node refuses this before it opens the quorum, and asks for an empty directory.
      nodes.loseDisk(VICTIM);
    }
    Optional<String> refusal = start(nodes);
    if (refusal.isEmpty()) {
      return;
    }
    assertThat(refusal.get()).contains(directory.toString());
    if (kind != Kind.WHOLE_FOLDER && damage != Damage.MISSING && damage != Damage.OLDER) {
      assertThat(refusal.get()).containsPattern(kind.pattern);
    }
    if (refusal.get().contains("barnabas restore")) {
      RatisQuorum.declareRestored(directory);
    } else {
      assertThat(refusal.get()).contains("empty the whole data directory");
      nodes.loseDisk(VICTIM);
    }
    assertThat(start(nodes)).isEmpty();
  }

  /** Returns why the victim does not start. */
  private Optional<String> start(TestNodes nodes) throws IOException, InterruptedException {
    RatisQuorum quorum;
    try {
      quorum = nodes.open(VICTIM);
    } catch (IOException e) {
      return Optional.of(e.toString());
    }
    try {
      quorum.bootstrapped().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      quorum.close();
      return Optional.of(e.toString());
    }
    FutureTask<TestNodes.Running> start = new FutureTask<>(() -> nodes.started(VICTIM, quorum));
    nodes.world.threads().startPlatform("start", start);
    try {
      start.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      return Optional.empty();
    } catch (ExecutionException | TimeoutException e) {
      nodes.stop(VICTIM);
      return Optional.of(e.toString());
    }
  }
}
