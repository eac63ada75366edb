package io.barnabas.conformance.takeover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The names, contents and modification times of the files in a directory tree. */
final class FileDigests {
  private FileDigests() {}

  static Map<String, String> of(Path directory) throws IOException {
    Map<String, String> digests = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.toList()) {
        digests.put(
            directory.relativize(path).toString(),
            Files.isDirectory(path) ? "a folder" : digest(path));
      }
    }
    return digests;
  }

  private static String digest(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return "%s bytes with %s, changed %s"
        .formatted(bytes.length, crc.getValue(), Files.getLastModifiedTime(file));
  }
}
