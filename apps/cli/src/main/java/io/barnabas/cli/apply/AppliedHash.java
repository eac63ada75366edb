package io.barnabas.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The hash of the file that a node has last applied, which is kept in its data directory. */
record AppliedHash(Disk disk, Path directory) {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedHash.class);
  private static final String NAME = "applied-file";

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  boolean matches(String hash) {
    Path path = directory.resolve(NAME);
    try {
      return disk.exists(path)
          && Disk.read(disk, path).equals(ByteBuffer.wrap(hash.getBytes(UTF_8)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A failure is only logged, because a node must become ready on a full disk. */
  void store(String hash) {
    Path path = directory.resolve(NAME);
    try {
      disk.delete(path);
      try (DiskFile file = disk.openForAppend(path)) {
        file.append(ByteBuffer.wrap(hash.getBytes(UTF_8)));
        file.fsync();
      }
      disk.fsyncDirectory(directory);
    } catch (IOException e) {
      LOG.warn("{} cannot be written, so the next start applies the file again.", path, e);
    }
  }
}
