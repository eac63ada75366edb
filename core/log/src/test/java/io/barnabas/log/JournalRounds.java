package io.barnabas.log;

import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/** Finds the whole rounds of a journal, with code of its own, so that tests can damage them. */
final class JournalRounds {
  private static final int MAGIC = 0x424a524e;
  private static final int CHECKSUM_AT = 4;
  private static final int LENGTH_AT = 8;
  private static final int SEQUENCE_AT = 24;

  /** Where a round is. */
  record Round(long sequence, Path file, int position, int bytes) {
    void flip(SimulatedDisk disk, int bit) throws IOException {
      disk.corrupt(file, position + bit / Byte.SIZE, 1 << (bit % Byte.SIZE));
    }
  }

  private JournalRounds() {}

  /** The rounds in a data directory, the newest last. */
  static List<Round> in(SimulatedDisk disk, Path directory) throws IOException {
    List<Round> rounds = new ArrayList<>();
    for (Path name : disk.exists(directory) ? disk.list(directory) : List.<Path>of()) {
      if (name.toString().matches("journal\\.\\p{XDigit}+\\.\\d+")) {
        find(directory.resolve(name), disk.content(directory.resolve(name)), rounds);
      }
    }
    rounds.sort(Comparator.comparingLong(Round::sequence));
    return rounds;
  }

  private static void find(Path file, byte[] content, List<Round> rounds) {
    ByteBuffer fields = ByteBuffer.wrap(content);
    for (int at = 0; at < content.length; at += WriteThroughFile.BLOCK_BYTES) {
      int bytes = fields.getInt(at + LENGTH_AT);
      if (fields.getInt(at) == MAGIC && bytes > SEQUENCE_AT && bytes <= content.length - at) {
        CRC32C crc = new CRC32C();
        crc.update(content, at + LENGTH_AT, bytes - LENGTH_AT);
        if ((int) crc.getValue() == fields.getInt(at + CHECKSUM_AT)) {
          rounds.add(new Round(fields.getLong(at + SEQUENCE_AT), file, at, bytes));
        }
      }
    }
  }
}
