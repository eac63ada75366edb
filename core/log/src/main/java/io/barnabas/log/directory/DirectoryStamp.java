package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that gets a new random name at each startup, periodic checkpoint and clean
 * shutdown. A data directory with two stamps has therefore been copied over another state of
 * itself, without deleting the files that only that state had. Only one thread at a time may use
 * it.
 */
public final class DirectoryStamp {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryStamp.class);
  private static final String PREFIX = "stamp.";
  private static final Pattern NAME = Pattern.compile("stamp\\.[0-9a-f]{16}");

  private final World world;
  private final Disk disk;
  private final Path directory;

  public DirectoryStamp(World world, Disk disk, Path directory) {
    this.world = world;
    this.disk = disk;
    this.directory = directory;
  }

  /** Returns whether a file name in a data directory is that of a stamp file. */
  public static boolean isStamp(Path name) {
    return NAME.matcher(name.toString()).matches();
  }

  /**
   * Returns whether the data directory has more than one stamp, which means that it contains files
   * of two copies.
   */
  public boolean isMixed() throws IOException {
    return listStamps().size() > 1;
  }

  private List<Path> listStamps() throws IOException {
    return disk.list(directory).stream()
        .filter(DirectoryStamp::isStamp)
        .map(directory::resolve)
        .toList();
  }

  /**
   * Leaves exactly one stamp file, with a new random name, which the next checkpoint fsyncs. A lack
   * of space is only logged, because no record depends on the stamp and a node must start and stop
   * on a full disk.
   */
  public void renew() throws IOException {
    Path next =
        directory.resolve(PREFIX + HexFormat.of().toHexDigits(world.randomness().nextLong()));
    try {
      List<Path> stamps = listStamps();
      if (stamps.isEmpty()) {
        disk.openForAppend(next).close();
        return;
      }
      for (Path other : stamps.subList(1, stamps.size())) {
        disk.delete(other);
      }
      disk.rename(stamps.getFirst(), next);
    } catch (DiskFullException | TooManyFilesException e) {
      LOG.warn(
          "The stamp of {} is not renewed, so a copy over an earlier copy may go unnoticed: {}",
          directory,
          e.getMessage());
    }
  }
}
