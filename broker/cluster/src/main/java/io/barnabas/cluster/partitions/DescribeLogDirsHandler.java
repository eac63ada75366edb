package io.barnabas.cluster.partitions;

import io.barnabas.api.Handler;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogMove;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles DescribeLogDirs, which lists this node's data directories and the size of each partition
 * in them.
 *
 * <p>Versions 1 to 5. Version 2 has tagged fields; 3 has a top-level error; 4 has the disk's size
 * and free space; 5 says whether a directory is cordoned.
 */
final class DescribeLogDirsHandler extends Handler<DescribeLogDirsRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(DescribeLogDirsHandler.class);
  private static final long UNKNOWN = -1;

  private final Disk disk;
  private final Supplier<ClusterImage> images;
  private final LiveSettings settings;
  private final Replicas replicas;
  private final LogDirectories directories;

  DescribeLogDirsHandler(
      Disk disk,
      Supplier<ClusterImage> images,
      LiveSettings settings,
      Replicas replicas,
      LogDirectories directories) {
    super(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5);
    this.disk = disk;
    this.images = images;
    this.settings = settings;
    this.replicas = replicas;
    this.directories = directories;
  }

  @Override
  public void handle(DescribeLogDirsRequestData request, Call call) {
    Predicate<TopicPartition> wanted =
        requestedPartitionFilter(Optional.ofNullable(request.topics()));
    List<DescribeLogDirsResult> results = new ArrayList<>();
    for (LogDirectory directory : directories.all()) {
      DescribeLogDirsResult result = result(directory.path());
      if (directory.failure().isPresent()) {
        result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
      } else {
        addDiskSpace(result, directory.path());
        result.setIsCordoned(settings.isCordoned(directory.path(), images.get()));
        result.setTopics(topics(directory, wanted));
      }
      results.add(result);
    }
    for (Path missing : directories.missingPaths()) {
      results.add(result(missing).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code()));
    }
    call.respond(new DescribeLogDirsResponseData().setResults(results));
  }

  private static DescribeLogDirsResult result(Path directory) {
    return new DescribeLogDirsResult()
        .setLogDir(directory.toAbsolutePath().normalize().toString())
        .setTotalBytes(UNKNOWN)
        .setUsableBytes(UNKNOWN);
  }

  private void addDiskSpace(DescribeLogDirsResult result, Path directory) {
    try {
      result.setTotalBytes(disk.totalBytes(directory));
      result.setUsableBytes(disk.usableBytes(directory));
    } catch (IOException e) {
      LOG.warn("The size of the disk of {} is not known", directory, e);
    }
  }

  private static Predicate<TopicPartition> requestedPartitionFilter(
      Optional<DescribableLogDirTopicCollection> asked) {
    if (asked.isEmpty()) {
      return partition -> true;
    }
    Map<String, Set<Integer>> wanted = new HashMap<>();
    asked
        .get()
        .forEach(topic ->
            wanted
                .computeIfAbsent(topic.topic(), name -> new HashSet<>())
                .addAll(topic.partitions()));
    return partition ->
        wanted.getOrDefault(partition.topic(), Set.of()).contains(partition.partition());
  }

  private List<DescribeLogDirsTopic> topics(
      LogDirectory directory, Predicate<TopicPartition> wanted) {
    Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
    for (Replica replica : replicas.all()) {
      TopicPartition partition = replica.id().topicPartition();
      if (replica.log().directory() == directory && wanted.test(partition)) {
        topics
            .computeIfAbsent(partition.topic(), name -> new DescribeLogDirsTopic().setName(name))
            .partitions()
            .add(describe(replica));
      }
    }
    for (LogMove move : replicas.moves()) {
      TopicPartition partition = move.id().topicPartition();
      if (move.target() == directory && wanted.test(partition)) {
        topics
            .computeIfAbsent(partition.topic(), name -> new DescribeLogDirsTopic().setName(name))
            .partitions()
            .add(describe(move));
      }
    }
    return List.copyOf(topics.values());
  }

  /**
   * Describes the future replica of a move between data directories. Its lag is measured against
   * the log end offset of the current replica.
   */
  private DescribeLogDirsPartition describe(LogMove move) {
    long end = replicas.get(move.id()).map(replica -> replica.view().logEndOffset()).orElse(0L);
    return new DescribeLogDirsPartition()
        .setPartitionIndex(move.id().partition())
        .setPartitionSize(move.sizeBytes())
        .setOffsetLag(Math.max(0, end - move.endOffset()))
        .setIsFutureKey(true);
  }

  private static DescribeLogDirsPartition describe(Replica replica) {
    long lag = replica.highWatermark() - replica.view().logEndOffset();
    return new DescribeLogDirsPartition()
        .setPartitionIndex(replica.id().partition())
        .setPartitionSize(replica.log().sizeBytes())
        .setOffsetLag(Math.max(0, lag));
  }
}
