package io.barnabas.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SingleNodeQuorumTest {
  private static final QuorumMember SELF = new QuorumMember(1, new UUID(1, 1), "127.0.0.1", 9093);

  private static final Path DIRECTORY = Path.of("/data/__quorum");
  private static final Path FIRST_LOG = DIRECTORY.resolve(QuorumFileNames.logFileName(1));
  private static final SingleNodeOptions NO_SNAPSHOTS = new SingleNodeOptions(1 << 20, 1_000, 16);
  private static final long DISK_BYTES = 1 << 20;

  private final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
  private final Recorder recorder = new Recorder();
  private long seed;

  @FunctionalInterface
  private interface Body {
    void run(SimulatedWorld world, Quorum quorum) throws Exception;
  }

  /** A life of the node on the disk; the recorder sees it all. */
  private void live(SingleNodeOptions options, Body body) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    recorder.loadSnapshot(0, new byte[0]);
    world.run(() -> {
      try (Quorum quorum = SingleNodeQuorum.open(world, SELF, DIRECTORY, options)) {
        quorum.start(recorder);
        body.run(world, quorum);
      }
    });
  }

  private static void proposeAndWait(Quorum quorum, int from, int count) {
    for (int i = from; i < from + count; i++) {
      assertThat(quorum.propose(i, Recorder.bytes("e" + i)).join()).isTrue();
    }
  }

  private static List<String> entries(int count) {
    return IntStream.range(0, count).mapToObj(i -> "e" + i).toList();
  }

  @Test
  void ofTwoProposalsWithTheSameExpectedIndexOnlyTheFirstCommits() {
    live(
        NO_SNAPSHOTS,
        (world, quorum) -> {
          CompletableFuture<Boolean> first = quorum.propose(0, Recorder.bytes("e0"));
          CompletableFuture<Boolean> second = quorum.propose(0, Recorder.bytes("late"));
          CompletableFuture<Boolean> third = quorum.propose(1, Recorder.bytes("e1"));
          CompletableFuture<Boolean> ahead = quorum.propose(7, Recorder.bytes("from nowhere"));
          assertThat(List.of(first.join(), second.join(), third.join(), ahead.join()))
              .containsExactly(true, false, true, false);
        });
    assertThat(recorder.entries()).isEqualTo(entries(2));
  }

  @Test
  void manyEntriesAreFsyncedTogetherAndTheQueueIsBounded() {
    long[] operations = new long[1];
    live(
        NO_SNAPSHOTS,
        (world, quorum) -> {
          long before = disk.operations();
          List<CompletableFuture<Boolean>> outcomes = new ArrayList<>();
          while (outcomes.isEmpty() || !outcomes.getLast().isCompletedExceptionally()) {
            outcomes.add(quorum.propose(outcomes.size(), Recorder.bytes("e" + outcomes.size())));
          }
          assertThatThrownBy(outcomes.removeLast()::join)
              .hasCauseInstanceOf(NotAppendedException.class);
          assertThat(outcomes).hasSizeGreaterThanOrEqualTo(16).allMatch(CompletableFuture::join);
          operations[0] = disk.operations() - before;
        });
    assertThat(operations[0]).as("appends and forces").isLessThan(16);
  }

  @Test
  void aSnapshotReplacesTheLogBeforeIt() throws IOException {
    SingleNodeOptions options = new SingleNodeOptions(200, 1_000, 16);
    live(options, (world, quorum) -> proposeAndWait(quorum, 0, 40));
    assertThat(disk.list(DIRECTORY)).hasSize(3);
    assertThat(disk.exists(FIRST_LOG)).isFalse();
    live(options, (world, quorum) -> proposeAndWait(quorum, 40, 1));
    assertThat(recorder.entries()).isEqualTo(entries(41));
    assertThat(recorder.snapshotsLoaded()).as("two of them the test's own").isEqualTo(3);
  }

  /** As the first release left it where the machine spoke Persian. */
  private void nameFilesInPersian() throws IOException {
    for (Path name : disk.list(DIRECTORY)) {
      String persian =
          name.toString()
              .chars()
              .map(c -> c >= '0' && c <= '9' ? c - '0' + '۰' : c)
              .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
              .toString();
      disk.rename(DIRECTORY.resolve(name), DIRECTORY.resolve(persian));
    }
  }

  @Test
  void filesThatWereNamedInDigitsOfAnotherScriptAreReadAndNamedInPlainOnes() throws IOException {
    SingleNodeOptions options = new SingleNodeOptions(200, 1_000, 16);
    live(options, (world, quorum) -> proposeAndWait(quorum, 0, 40));
    List<Path> plain = disk.list(DIRECTORY);
    nameFilesInPersian();
    assertThat(disk.list(DIRECTORY)).hasSameSizeAs(plain).isNotEqualTo(plain);

    live(options, (world, quorum) -> assertThat(recorder.entries()).isEqualTo(entries(40)));
    assertThat(disk.list(DIRECTORY)).isEqualTo(plain);
    live(options, (world, quorum) -> proposeAndWait(quorum, 40, 1));
    assertThat(recorder.entries()).isEqualTo(entries(41));
  }

  @Test
  void entriesInPlainDigitsStayTheNewest() throws IOException {
    live(NO_SNAPSHOTS, (world, quorum) -> proposeAndWait(quorum, 0, 3));
    nameFilesInPersian();
    List<Path> old = disk.list(DIRECTORY);
    // The first release began anew in English: it did not see the other file.
    disk.openForAppend(FIRST_LOG).close();
    live(NO_SNAPSHOTS, (world, quorum) -> assertThat(recorder.entries()).isEmpty());
    assertThat(disk.list(DIRECTORY)).containsAll(old);
  }

  @Test
  void anEarlierCopyTakesThePlaceOfTheOneThatWasBegunAnew() throws IOException {
    SingleNodeOptions options = new SingleNodeOptions(200, 1_000, 16);
    live(options, (world, quorum) -> proposeAndWait(quorum, 0, 40));
    nameFilesInPersian();
    disk.openForAppend(FIRST_LOG).close();
    live(options, (world, quorum) -> proposeAndWait(quorum, 0, 2));
    List<Path> both = disk.list(DIRECTORY);

    List<StoredCopy> copies = StoredCopy.find(disk, DIRECTORY);
    assertThat(copies).hasSize(2);
    copies.getFirst().installAsCurrentMetadata(disk, DIRECTORY);
    assertThat(disk.list(DIRECTORY.resolve("former"))).isEqualTo(both);
    // As after a crash before its last step.
    disk.rename(DIRECTORY, DIRECTORY.resolveSibling("__quorum.new"));
    StoredCopy.finishInterruptedInstall(disk, DIRECTORY);
    live(options, (world, quorum) -> assertThat(recorder.entries()).isEqualTo(entries(40)));
    assertThat(StoredCopy.find(disk, DIRECTORY)).hasSize(1);
  }

  @Test
  void aCopyIsWholeOrRefused() throws IOException {
    SingleNodeOptions options = new SingleNodeOptions(200, 1_000, 16);
    live(options, (world, quorum) -> proposeAndWait(quorum, 0, 40));
    Path newest = QuorumFileNames.listEntries(disk, DIRECTORY).lastEntry().getValue();
    long afterSnapshot = QuorumFileNames.listSnapshots(disk, DIRECTORY).lastKey();
    byte[] entries = disk.content(newest);
    // As after a kill at once behind the snapshot.
    write(newest, new byte[0]);
    Recorder copy = new Recorder();
    StoredCopy.find(disk, DIRECTORY).getLast().replay(copy);
    assertThat(copy.entries()).isEqualTo(entries((int) afterSnapshot));

    entries[EntryFrame.HEADER_BYTES + Integer.BYTES]++;
    write(newest, entries);
    assertThatThrownBy(() -> StoredCopy.find(disk, DIRECTORY)).hasMessageContaining("is corrupt");
  }

  private void write(Path path, byte[] content) throws IOException {
    disk.delete(path);
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(ByteBuffer.wrap(content));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"APPEND", "FSYNC"})
  void anIoErrorFailsTheQuorumForGood(DiskOperation operation) {
    live(
        NO_SNAPSHOTS,
        (world, quorum) -> {
          proposeAndWait(quorum, 0, 2);
          disk.failNext(operation);
          CompletableFuture<Boolean> inFlight = quorum.propose(2, Recorder.bytes("e2"));
          CompletableFuture<Boolean> behind = quorum.propose(3, Recorder.bytes("e3"));
          assertThatThrownBy(inFlight::join).isInstanceOf(CompletionException.class);
          assertThatThrownBy(behind::join).isInstanceOf(CompletionException.class);
          assertThatThrownBy(quorum.propose(2, Recorder.bytes("e2"))::join)
              .hasCauseExactlyInstanceOf(IOException.class)
              .hasMessageContaining("The quorum has failed");
        });
    assertThat(recorder.entries()).isEqualTo(entries(2));
    assertThat(recorder.failures()).hasSize(1);
  }

  /** The page cache has the entry, so the next start commits it. */
  @Test
  void anEntryWhoseFsyncFailedIsWrittenAgainByTheNextStart() {
    live(
        NO_SNAPSHOTS,
        (world, quorum) -> {
          proposeAndWait(quorum, 0, 2);
          disk.failNext(DiskOperation.FSYNC);
          assertThatThrownBy(quorum.propose(2, Recorder.bytes("e2"))::join)
              .isInstanceOf(CompletionException.class);
        });
    live(
        NO_SNAPSHOTS,
        (world, quorum) -> {
          assertThat(recorder.entries()).isEqualTo(entries(3));
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    live(NO_SNAPSHOTS, (world, quorum) -> assertThat(recorder.entries()).isEqualTo(entries(3)));
  }

  @Test
  void aFullDiskRefusesEntriesAndSnapshotsUntilThereIsSpace() {
    SingleNodeOptions options = new SingleNodeOptions(300, 1_000, 16);
    live(
        options,
        (world, quorum) -> {
          proposeAndWait(quorum, 0, 7);
          long used = DISK_BYTES - disk.usableBytes(DIRECTORY);
          disk.resize(used + 10);
          assertThatThrownBy(quorum.propose(7, Recorder.bytes("e7"))::join)
              .hasCauseInstanceOf(NotAppendedException.class);
          // Space for the entries, none for the snapshot that is due with them.
          disk.resize(used + 110);
          proposeAndWait(quorum, 7, 3);
        });
    live(options, (world, quorum) -> assertThat(recorder.entries()).isEqualTo(entries(10)));
    disk.resize(DISK_BYTES);
    live(options, (world, quorum) -> proposeAndWait(quorum, 10, 20));
    assertThat(disk.exists(FIRST_LOG)).isFalse();
    live(options, (world, quorum) -> assertThat(recorder.entries()).isEqualTo(entries(30)));
    assertThat(recorder.failures()).isEmpty();
  }

  @Test
  void anyFlippedBitOfAnEntryIsRefused() throws IOException {
    live(NO_SNAPSHOTS, (world, quorum) -> proposeAndWait(quorum, 0, 4));
    int frame = (disk.content(FIRST_LOG).length - EntryFrame.HEADER_BYTES) / 4;
    for (int position = 0; position < 4 * frame; position++) {
      disk.corrupt(FIRST_LOG, position, 1 << (position % 8));
      assertThatThrownBy(() -> live(NO_SNAPSHOTS, (world, quorum) -> {}))
          .hasRootCauseInstanceOf(IOException.class)
          .rootCause()
          .hasMessageContaining("is corrupt at byte %s: ", position / frame * frame);
      disk.corrupt(FIRST_LOG, position, 1 << (position % 8));
    }
    // What says that the last one is on disk is itself of no importance.
    disk.corrupt(FIRST_LOG, 4 * frame + 5, 1);
    live(NO_SNAPSHOTS, (world, quorum) -> {});
    assertThat(recorder.entries()).isEqualTo(entries(4));
  }

  @Test
  void aDamagedSnapshotIsRefused() throws IOException {
    SingleNodeOptions options = new SingleNodeOptions(200, 1_000, 16);
    live(options, (world, quorum) -> proposeAndWait(quorum, 0, 40));
    Path snapshot = QuorumFileNames.listSnapshots(disk, DIRECTORY).lastEntry().getValue();
    disk.corrupt(snapshot, 20, 4);
    assertThatThrownBy(() -> live(options, (world, quorum) -> {}))
        .rootCause()
        .hasMessage("The snapshot %s is corrupt; restore it from a backup".formatted(snapshot));
  }

  @Test
  void aTornLastFrameIsTruncated() throws IOException {
    live(NO_SNAPSHOTS, (world, quorum) -> proposeAndWait(quorum, 0, 3));
    byte[] whole = disk.content(FIRST_LOG);
    int end = whole.length - EntryFrame.HEADER_BYTES;
    int frame = end / 3;
    for (int cut = 1; cut < frame; cut++) {
      disk.delete(FIRST_LOG);
      try (var file = disk.openForAppend(FIRST_LOG)) {
        file.append(ByteBuffer.wrap(whole, 0, end - cut));
      }
      live(NO_SNAPSHOTS, (world, quorum) -> proposeAndWait(quorum, 2, 1));
      assertThat(recorder.entries()).isEqualTo(entries(3));
      assertThat(disk.content(FIRST_LOG)).isEqualTo(whole);
    }
  }

  @Test
  void aDirectoryIsForOneAtATime() {
    live(
        NO_SNAPSHOTS,
        (world, quorum) ->
            assertThatThrownBy(() -> SingleNodeQuorum.open(world, SELF, DIRECTORY, NO_SNAPSHOTS))
                .hasMessageContaining("Another process uses " + DIRECTORY));
    live(NO_SNAPSHOTS, (world, quorum) -> world.crash(CrashMode.KEEP_ALL));
    live(NO_SNAPSHOTS, (world, quorum) -> proposeAndWait(quorum, 0, 1));
    assertThat(recorder.entries()).isEqualTo(entries(1));
  }

  @Test
  void closingCarriesOutWhatWasProposed() {
    List<CompletableFuture<Boolean>> outcomes = new ArrayList<>();
    live(
        NO_SNAPSHOTS,
        (world, quorum) -> {
          for (int i = 0; i < 5; i++) {
            outcomes.add(quorum.propose(i, Recorder.bytes("e" + i)));
          }
          quorum.close();
          assertThat(outcomes).allMatch(CompletableFuture::join);
          assertThatThrownBy(quorum.propose(5, new byte[0])::join)
              .hasMessageContaining("The quorum is not running");
        });
    assertThat(recorder.entries()).isEqualTo(entries(5));
  }
}
