package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest metadata version of a standalone node, as recorded in a data directory. It reveals a
 * metadata file that is older than the logs.
 *
 * @param leaderEpoch the highest leader epoch of all partitions, each counted from the start of its
 *     era
 */
public record SeenMetadata(long version, int leaderEpoch) {
  public static final String FILE = "seen-metadata";

  private static final Logger LOG = LoggerFactory.getLogger(SeenMetadata.class);
  private static final Pattern NUMBERS =
      Pattern.compile("\"metadataVersion\":([0-9]{1,18}),\"leaderEpoch\":([0-9]{1,9}),");

  /**
   * Reads the metadata version that is recorded in a data directory. Empty if the file is missing
   * or corrupt.
   */
  public static Optional<SeenMetadata> read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    String text = AtomicFiles.readText(disk, file);
    Matcher found = NUMBERS.matcher(text);
    if (found.find()) {
      var seen = new SeenMetadata(Long.parseLong(found.group(1)), Integer.parseInt(found.group(2)));
      if (seen.text().equals(text)) {
        return Optional.of(seen);
      }
    }
    LOG.warn("{} is corrupt, and is written again", file);
    return Optional.empty();
  }

  /** Durably replaces the metadata version that is recorded in a data directory. */
  public void write(Disk disk, Path directory) throws IOException {
    AtomicFiles.replace(disk, directory.resolve(FILE), text());
  }

  private String text() {
    String fields =
        "\"version\":0,\"metadataVersion\":%s,\"leaderEpoch\":%s".formatted(version, leaderEpoch);
    CRC32C crc = new CRC32C();
    crc.update(fields.getBytes(StandardCharsets.US_ASCII));
    return "{%s,\"crc32c\":%s}".formatted(fields, crc.getValue());
  }
}
