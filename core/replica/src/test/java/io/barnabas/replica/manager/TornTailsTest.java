package io.barnabas.replica.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.replica.link.LogEnds;
import io.barnabas.replica.link.LogEnds.Gone;
import io.barnabas.replica.link.LogEnds.Torn;
import io.barnabas.replica.link.LogEnds.Whole;
import io.barnabas.replica.manager.TornTails.Verdict;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TornTailsTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");
  private static final EpochEnd OWN = new EpochEnd(3, 100);
  private static final List<Integer> OTHERS = List.of(2, 3);

  private final Responses responses = new Responses();
  private final TornTails ends = new TornTails(responses);

  /** The next response of each broker. A broker without one cannot be reached. */
  private static final class Responses implements LogEnds {
    final Map<Integer, Response> next = new HashMap<>();
    final Map<Integer, Long> epochs = new HashMap<>();

    @Override
    public CompletableFuture<Response> ask(int broker, TopicIdPartition id) {
      Response response = next.get(broker);
      return response == null
          ? CompletableFuture.failedFuture(new IOException("it is not there"))
          : CompletableFuture.completedFuture(response);
    }

    @Override
    public long brokerEpoch(int broker) {
      return epochs.getOrDefault(broker, 1L);
    }
  }

  /** The second of three batches is unreadable after the power loss. */
  private static CorruptLogException damage() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld first = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd crashed =
        first.run(() -> {
          LogDirectory logs = LogDirectory.open(first, DIRECTORY, LogDirectoryOptions.defaults());
          PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of()));
          for (int i = 0; i < 3; i++) {
            log.append(
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[10]))
                    .buffer(),
                new AppendContext(0, Origin.CLIENT));
          }
          first.crash(CrashMode.KEEP_ALL);
        });
    assertThat(crashed).isEqualTo(RunEnd.CRASHED);
    Path file = DIRECTORY.resolve("t-0").resolve("00000000000000000000.log");
    disk.corrupt(file, disk.size(file) / 2, 1);
    CompletableFuture<CorruptLogException> found = new CompletableFuture<>();
    SimulatedWorld second = new SimulatedWorld(2, SimulationOptions.defaults(), disk);
    RunEnd end =
        second.run(() -> {
          try (LogDirectory logs =
              LogDirectory.open(second, DIRECTORY, LogDirectoryOptions.defaults())) {
            found.complete(
                catchThrowableOfType(
                    CorruptLogException.class,
                    () ->
                        logs.openOrCreate(
                            ID,
                            LogConfig.of(Map.of()),
                            new Opening(Opening.Tail.REFUSE, 0, true, true))));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return found.join();
  }

  @BeforeEach
  void isInDoubt() throws IOException {
    ends.found(ID, damage(), OWN);
  }

  private Verdict judge() {
    return ends.judge(ID, OTHERS);
  }

  @Test
  void itEndsThereIfNobodyHasMore() {
    responses.next.put(2, new Torn(OWN));
    responses.next.put(3, new Torn(new EpochEnd(2, 200)));
    assertThat(judge()).isEqualTo(Verdict.TORN);
  }

  @Test
  void itIsDamagedIfSomebodyHasMoreWhateverTheOthersSay() {
    responses.next.put(3, new Torn(new EpochEnd(3, 101)));
    assertThat(judge()).isEqualTo(Verdict.CORRUPT);
  }

  @Test
  void itIsDamagedIfSomebodyHasLostNothing() {
    responses.next.put(3, new Whole());
    assertThat(judge()).isEqualTo(Verdict.CORRUPT);
  }

  @Test
  void whoCannotBeReachedIsAskedAgain() {
    responses.next.put(2, new Torn(OWN));
    assertThat(judge()).isEqualTo(Verdict.OPEN);
    responses.next.put(3, new Torn(OWN));
    assertThat(judge()).isEqualTo(Verdict.TORN);
  }

  /**
   * It would now respond that it has its whole log, because this replica has told it that it has no
   * more.
   */
  @Test
  void whoHasRespondedIsNotAskedAgain() {
    responses.next.put(2, new Torn(OWN));
    assertThat(judge()).isEqualTo(Verdict.OPEN);
    responses.next.put(2, new Whole());
    responses.next.put(3, new Torn(OWN));
    assertThat(judge()).isEqualTo(Verdict.TORN);
  }

  /** The operator may have put its files back. */
  @Test
  void whoHasStartedSinceIsAskedAgain() {
    responses.next.put(2, new Torn(OWN));
    assertThat(judge()).isEqualTo(Verdict.OPEN);
    responses.next.put(2, new Whole());
    responses.epochs.put(2, 2L);
    assertThat(judge()).isEqualTo(Verdict.CORRUPT);
  }

  @Test
  void whoIsUnregisteredIsNotWaitedFor() {
    responses.next.put(2, new Torn(OWN));
    responses.next.put(3, new Gone());
    assertThat(judge()).isEqualTo(Verdict.TORN);
  }
}
