package io.barnabas.log.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.World;
import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests can use up all direct memory. That must not stop the journal. */
class JournalMemoryTest {
  @TempDir Path directory = Path.of("target");

  @Test
  void withoutDirectMemoryItReusesItsFilesAndNotesATruncation() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:MaxDirectMemorySize=2m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                WithoutMemory.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Runs in a JVM of its own, which has little direct memory. */
  static final class WithoutMemory implements JournalledLog.Owner {
    private static final int FILE_BLOCKS = 32;
    private static final int FILE_BYTES = FILE_BLOCKS * WriteThroughFile.BLOCK_BYTES;

    /** What a round can take before its buffer has to grow. */
    private static final int FIRST_BYTES = (64 << 10) - JournalRound.HEADER_BYTES;

    private final Journal journal;
    private final JournalledLog log;
    private volatile long journalledOffset;

    private WithoutMemory(Path directory) throws IOException {
      World world = RealWorld.create();
      journal =
          new Journal(
              world,
              new WatchedDisk(world.disk(), world),
              directory,
              new JournalOptions(FILE_BYTES, 2, FILE_BYTES, 0),
              JournalMarker.NONE,
              Throwable::printStackTrace);
      log = journal.open(new Uuid(1, 2), "topic-0", this);
    }

    static void main(String[] arguments) throws IOException {
      WithoutMemory test = new WithoutMemory(Path.of(arguments[0]));
      try {
        test.run();
      } finally {
        test.journal.stop();
      }
    }

    private void run() throws IOException {
      while (!add(1, 1)) {
        Thread.onSpinWait();
      }
      journal.write();
      List<ByteBuffer> taken = takeAllDirectMemory();
      try {
        goOn();
      } finally {
        Reference.reachabilityFence(taken);
      }
    }

    private void goOn() throws IOException {
      // Both files are full then, and only a round without entries can call the first one free.
      int rounds = 2 * (FILE_BLOCKS - 1);
      for (int offset = 2; offset <= rounds + 1; offset++) {
        if (offset > rounds) {
          journal.markFsynced(log, log.newestEntry());
        }
        assertThat(add(offset, 1)).isTrue();
        journal.write();
        assertThat(journalledOffset).isEqualTo(offset);
      }
      assertThat(add(rounds + 2, FIRST_BYTES - log.prefix.length - JournalEntry.PLACE_BYTES))
          .isTrue();
      journal.invalidateEntries(log, Long.MAX_VALUE, 0);
      assertThat(journalledOffset).isEqualTo(rounds + 2);
    }

    private boolean add(long offset, int bytes) {
      JournalledLog.End end = new JournalledLog.End(offset, offset, 0);
      return journal.add(log, 0, 0, ByteBuffer.allocate(bytes), end, false);
    }

    private static List<ByteBuffer> takeAllDirectMemory() {
      List<ByteBuffer> taken = new ArrayList<>();
      try {
        while (true) {
          taken.add(ByteBuffer.allocateDirect(1024));
        }
      } catch (OutOfMemoryError _) {
        return taken;
      }
    }

    @Override
    public void onDurableInJournal(JournalledLog.End end) {
      journalledOffset = end.offset();
    }

    @Override
    public void scheduleFsync() {}
  }
}
