package io.barnabas.takeover.partition;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The files of a replica's segments, as Kafka would have them after a restart. Kafka's cleaner
 * replaces segments in several steps: it writes {@code .cleaned} files, renames them to {@code
 * .swap}, deletes the old segments, and removes the suffix. If Kafka was killed meanwhile, complete
 * {@code .swap} files stand for the segments that they replace. No file is changed.
 */
final class KafkaFolder {
  private static final Pattern OF_OFFSET = Pattern.compile("([0-9]{20})(\\.[a-z.]+)");
  private static final String SWAP = ".swap";

  /** The files by their suffixes, such as {@code .log}, and then by their offsets. */
  private final Map<String, NavigableMap<Long, Path>> files = new TreeMap<>();

  KafkaFolder(Disk disk, Path folder) throws IOException {
    for (Path name : disk.list(folder)) {
      Matcher parts = OF_OFFSET.matcher(name.toString());
      if (parts.matches()) {
        files
            .computeIfAbsent(parts.group(2), _ -> new TreeMap<>())
            .put(Long.parseLong(parts.group(1)), folder.resolve(name));
      }
    }
    discardIncompleteSwaps();
    completeSwaps(disk);
  }

  /** The files with a suffix, by their offsets. */
  NavigableMap<Long, Path> filesWithSuffix(String suffix) {
    return files.getOrDefault(suffix, new TreeMap<>());
  }

  Optional<Path> find(long offset, String suffix) {
    return Optional.ofNullable(filesWithSuffix(suffix).get(offset));
  }

  /**
   * Returns an offset index in the given range whose segment file is missing, although Kafka was
   * not deleting that segment.
   */
  Optional<Path> orphanedIndex(long fromOffset, long toOffset) {
    return filesWithSuffix(".index").subMap(fromOffset, toOffset).entrySet().stream()
        .filter(index -> find(index.getKey(), ".log").isEmpty())
        .filter(index -> find(index.getKey(), ".log.deleted").isEmpty())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private List<String> suffixesEndingIn(String end) {
    return files.keySet().stream().filter(suffix -> suffix.endsWith(end)).toList();
  }

  /**
   * Ignores the {@code .swap} files of a compaction that Kafka had not finished. Kafka deletes no
   * old segment while a {@code .cleaned} file exists, so the old segments are still valid.
   */
  private void discardIncompleteSwaps() {
    for (String cleaned : suffixesEndingIn(".cleaned")) {
      for (String swap : suffixesEndingIn(SWAP)) {
        filesWithSuffix(swap).tailMap(filesWithSuffix(cleaned).firstKey()).clear();
      }
    }
  }

  private void completeSwaps(Disk disk) throws IOException {
    NavigableMap<Long, Path> swaps = filesWithSuffix(".log" + SWAP);
    if (!swaps.isEmpty()) {
      long fromOffset = swaps.firstKey();
      long toOffset = Math.max(swaps.lastKey() + 1, endOffset(disk, swaps.lastEntry().getValue()));
      files.forEach((suffix, replaced) -> {
        if (!suffix.endsWith(SWAP)) {
          replaced.subMap(fromOffset, toOffset).clear();
        }
      });
    }
    for (String swap : suffixesEndingIn(SWAP)) {
      String suffix = swap.substring(0, swap.length() - SWAP.length());
      files.computeIfAbsent(suffix, _ -> new TreeMap<>()).putAll(filesWithSuffix(swap));
    }
  }

  private static long endOffset(Disk disk, Path segment) throws IOException {
    try (BatchFile file = new BatchFile(disk, segment)) {
      file.seek(Long.MAX_VALUE);
      long end = 0;
      for (Optional<RecordBatch> batch = file.next(); batch.isPresent(); batch = file.next()) {
        end = batch.get().nextOffset();
      }
      return end;
    }
  }
}
