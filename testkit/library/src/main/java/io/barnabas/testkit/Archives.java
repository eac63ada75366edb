package io.barnabas.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks the archives in the node's and the runtime's artifacts. The node's libraries are inside
 * an archive, so they are neither on the test's class path nor subject to its dependency
 * management.
 */
final class Archives {
  private static final String CACHE_PROPERTY = "barnabas.testkit.cache";

  private Archives() {}

  /** The directory with an archive's files. Empty if its artifact is not on the class path. */
  static Optional<Path> unpacked(String name) {
    try (InputStream digest = open(name + ".digest")) {
      if (digest == null) {
        return Optional.empty();
      }
      Path cache = privateCache();
      Path target = cache.resolve(name + "-" + new String(digest.readAllBytes(), UTF_8).strip());
      if (!Files.isDirectory(target)) {
        try (Workspace work = new Workspace(Files.createTempDirectory(cache, "unpacking-"))) {
          Path files = work.directory().resolve(name);
          unzip(name + ".zip", files);
          publish(files, target);
        }
      }
      return Optional.of(target);
    } catch (IOException e) {
      throw new TestClusterException(
          "Cannot write to %s: name another directory in the system property %s."
              .formatted(cache(), CACHE_PROPERTY),
          e);
    }
  }

  /** The testkit runs the programs in the cache, so other users must not be able to write there. */
  private static Path privateCache() throws IOException {
    Path cache = cache();
    if (!Files.isDirectory(cache)) {
      Files.createDirectories(
          cache,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    if (!isOwn(cache)
        || Files.getPosixFilePermissions(cache).contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new TestClusterException(
          "Other users can write to %s: name a private directory in the system property %s."
              .formatted(cache, CACHE_PROPERTY));
    }
    return cache;
  }

  /**
   * Returns whether the current user owns the directory. It compares with the owner of a new file,
   * because in a container the user may have no name.
   */
  private static boolean isOwn(Path directory) throws IOException {
    Path probe = Files.createTempFile(directory, "owner-", "");
    try {
      return Files.getOwner(probe).equals(Files.getOwner(directory));
    } finally {
      Files.delete(probe);
    }
  }

  private static Path cache() {
    Path usual = Path.of(System.getProperty("user.home"), ".cache", "barnabas-testkit");
    return Path.of(System.getProperty(CACHE_PROPERTY, usual.toString()))
        .toAbsolutePath()
        .normalize();
  }

  private static @Nullable InputStream open(String file) {
    return Archives.class.getClassLoader().getResourceAsStream("META-INF/barnabas/" + file);
  }

  private static void unzip(String archive, Path directory) throws IOException {
    try (var zip =
        new ZipInputStream(
            new BufferedInputStream(Objects.requireNonNull(open(archive)), 1 << 16))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName()).normalize();
        if (!entry.isDirectory() && file.startsWith(directory)) {
          Files.createDirectories(file.resolveSibling(""));
          Files.copy(zip, file);
          if (entry.getName().startsWith("bin/") || file.endsWith("jspawnhelper")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
          }
        }
      }
    }
  }

  /**
   * Atomically moves the unpacked files to their final directory. If another JVM has done so first,
   * its copy is kept.
   */
  private static void publish(Path files, Path target) throws IOException {
    try {
      Files.move(files, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      if (!Files.isDirectory(target)) {
        throw e;
      }
    }
  }
}
