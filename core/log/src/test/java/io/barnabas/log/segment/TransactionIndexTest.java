package io.barnabas.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.segment.TransactionIndex.Checksum;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restart judges an index's file by the entries that its checkpoint names. */
class TransactionIndexTest {
  private static final Path FOLDER = Path.of("/data/words-0");
  private static final Path FILE = FOLDER.resolve(Segment.name(0, TransactionIndex.SUFFIX));
  private static final long END = 10;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 20);

  @BeforeEach
  void makeFolder() throws IOException {
    disk.createDirectories(FOLDER);
  }

  @Test
  void anAppendThatAPowerLossHasTornIsNoCorruption() throws IOException {
    Checksum checkpointed = save(empty(), 3);
    byte[] before = disk.content(FILE);
    try (DiskFile file = disk.openForAppend(FILE)) {
      file.append(ByteBuffer.allocate(2 * TransactionIndexReader.ENTRY_BYTES));
    }
    TransactionIndex loaded = load(checkpointed);
    assertThat(loaded.isLost()).isFalse();
    assertThat(loaded.save()).isEqualTo(checkpointed);
    assertThat(disk.content(FILE)).isEqualTo(before);
  }

  @Test
  void anEntryThatTheCheckpointShouldNameNeedsARebuild() throws IOException {
    TransactionIndex index = empty();
    Checksum checkpointed = save(index, 3);
    save(index, END - 1);
    assertThat(load(checkpointed).isLost()).isTrue();
  }

  @Test
  void aChecksumBehindTheEntriesIsAcceptedAndRemoved() throws IOException {
    Checksum checkpointed = save(empty(), 3);
    try (DiskFile file = disk.openForAppend(FILE)) {
      file.truncate(TransactionIndexReader.ENTRY_BYTES);
      file.append(ByteBuffer.allocate(Integer.BYTES).putInt(0, checkpointed.crc()));
    }
    TransactionIndex loaded = load(checkpointed);
    assertThat(loaded.isLost()).isFalse();
    assertThat(loaded.save()).isEqualTo(checkpointed);
    assertThat(disk.content(FILE)).hasSize(TransactionIndexReader.ENTRY_BYTES);
    assertThat(load(checkpointed).isUnsaved()).isFalse();
  }

  private TransactionIndex empty() {
    return new TransactionIndex(disk, FOLDER, 0, TransactionIndex.SUFFIX);
  }

  private static Checksum save(TransactionIndex index, long marker) throws IOException {
    index.add(new AbortedTransaction(1, marker - 1, marker, marker + 1));
    return index.save();
  }

  private TransactionIndex load(Checksum checkpointed) throws IOException {
    TransactionIndex loaded = empty();
    loaded.load(checkpointed, END, END);
    return loaded;
  }
}
