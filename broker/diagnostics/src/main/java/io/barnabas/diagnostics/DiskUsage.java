package io.barnabas.diagnostics;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.log.directory.StrayCount;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskReport.TopicUsage;
import io.barnabas.reports.node.DiskState;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Disk;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The size and growth of the topics in each log directory. Thread-safe. */
final class DiskUsage {
  private static final Logger LOG = LoggerFactory.getLogger(DiskUsage.class);

  /**
   * The minimum interval between two readings of the topics' sizes. It equals the default interval
   * of retention checks, so that the measured growth includes deletions.
   */
  private static final long READING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int MAX_TOPICS = 10;

  private record Reading(long atNanos, Map<DataDirectory, Map<String, Long>> bytes) {
    Map<String, Long> of(DataDirectory directory) {
      return bytes.getOrDefault(directory, Map.of());
    }
  }

  private final World world;
  private final LiveSettings settings;
  private final NodeStorage storage;

  /**
   * The last two readings of the topics' sizes at most, the older first. Growth is measured from
   * the older one.
   */
  private volatile List<Reading> readings = List.of();

  DiskUsage(World world, LiveSettings settings, NodeStorage storage) {
    this.world = world;
    this.settings = settings;
    this.storage = storage;
  }

  /**
   * Records the topics' current sizes if the last reading is old enough. Called only by the
   * sampling thread, after the node has opened its logs.
   */
  void sample() {
    List<Reading> kept = readings;
    if (kept.isEmpty()) {
      readings = List.of(readTopicSizes(storage.replicas().all()));
    } else if (world.clock().nanoTime() - kept.getLast().atNanos() >= READING_INTERVAL_NANOS) {
      readings = List.of(kept.getLast(), readTopicSizes(storage.replicas().all()));
    }
  }

  private Reading readTopicSizes(List<Replica> replicas) {
    Map<DataDirectory, Map<String, Long>> bytes = new HashMap<>();
    for (Replica replica : replicas) {
      bytes
          .computeIfAbsent(replica.log().directory(), _ -> new HashMap<>())
          .merge(replica.id().topic(), replica.log().sizeBytes(), Long::sum);
    }
    return new Reading(world.clock().nanoTime(), bytes);
  }

  List<DiskReport> report(ClusterImage image, Predicate<String> showsTopic) {
    List<Replica> replicas = storage.replicas().all();
    List<Reading> kept = readings;
    Reading now = readTopicSizes(replicas);
    Reading before = kept.isEmpty() ? now : kept.getFirst();
    long nanos = now.atNanos() - before.atNanos();
    List<DiskReport> disks = new ArrayList<>();
    for (LogDirectory directory : storage.directories().all()) {
      DiskState state = storage.stateOf(directory);
      Path path = directory.path();
      OptionalLong usableBytes = measureSpace(state, path, Disk::usableBytes);
      long bytes = total(now.of(directory));
      double growth = Rounding.perSecond(bytes - total(before.of(directory)), nanos);
      List<TopicUsage> topics =
          usage(now.of(directory), before.of(directory), nanos)
              .filter(each -> showsTopic.test(each.topic()))
              .toList();
      disks.add(
          new DiskReport(
              name(path),
              state,
              directory.failure().map(IOException::toString),
              settings.isCordoned(path, image),
              measureSpace(state, path, Disk::totalBytes),
              usableBytes,
              Math.toIntExact(
                  replicas.stream().filter(each -> each.log().directory() == directory).count()),
              bytes,
              growth,
              TimeUnit.NANOSECONDS.toMillis(nanos),
              growth > 0 && usableBytes.isPresent()
                  ? OptionalLong.of(Math.round(usableBytes.getAsLong() * 1e3 / growth))
                  : OptionalLong.empty(),
              top(topics, TopicUsage::bytes),
              top(topics, TopicUsage::growthBytesPerSecond),
              strays(directory.strays())));
    }
    storage.directories().missingPaths().forEach(path -> disks.add(missingDirectoryReport(path)));
    return disks;
  }

  private static Optional<DiskReport.Strays> strays(StrayCount.Strays found) {
    List<String> names =
        found.some().stream().map(it -> Printable.line(it.getFileName().toString())).toList();
    return Optional.of(new DiskReport.Strays(found.folders(), found.bytes(), names))
        .filter(it -> it.folders() > 0);
  }

  private static Stream<TopicUsage> usage(
      Map<String, Long> now, Map<String, Long> before, long nanos) {
    return now.entrySet().stream()
        .map(each ->
            new TopicUsage(
                each.getKey(),
                each.getValue(),
                Rounding.perSecond(
                    each.getValue() - before.getOrDefault(each.getKey(), 0L), nanos)));
  }

  private static long total(Map<String, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static List<TopicUsage> top(List<TopicUsage> topics, ToDoubleFunction<TopicUsage> by) {
    return topics.stream()
        .filter(each -> by.applyAsDouble(each) > 0)
        .sorted(Comparator.comparingDouble(by).reversed().thenComparing(TopicUsage::topic))
        .limit(MAX_TOPICS)
        .toList();
  }

  private interface Measure {
    long bytes(Disk disk, Path path) throws IOException;
  }

  /**
   * Measures a disk's total or free bytes. Returns empty if that fails, and does not access a hung
   * or failed disk, because the call might block.
   */
  private OptionalLong measureSpace(DiskState state, Path path, Measure measure) {
    if (state == DiskState.HUNG || state == DiskState.FAILED) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(measure.bytes(world.disk(), path));
    } catch (IOException e) {
      LOG.debug("The size of the disk of {} is not known", path, e);
      return OptionalLong.empty();
    }
  }

  private static DiskReport missingDirectoryReport(Path path) {
    return new DiskReport(
        name(path),
        DiskState.FAILED,
        Optional.of("It could not be opened when the node started."),
        false,
        OptionalLong.empty(),
        OptionalLong.empty(),
        0,
        0,
        0,
        0,
        OptionalLong.empty(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  private static String name(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }
}
