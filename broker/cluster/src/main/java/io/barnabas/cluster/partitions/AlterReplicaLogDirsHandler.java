package io.barnabas.cluster.partitions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves replicas of this node to other data directories. Responds when the moves have begun;
 * DescribeLogDirs shows the copies.
 *
 * <p>Versions 1 and 2. Version 2 has tagged fields. A replica that this node does not have yet gets
 * REPLICA_NOT_AVAILABLE, as in Kafka. The node does not remember the request, so the client must
 * repeat it later.
 */
final class AlterReplicaLogDirsHandler extends Handler<AlterReplicaLogDirsRequestData> {
  private final Supplier<ClusterImage> images;
  private final LiveSettings settings;
  private final Replicas replicas;
  private final LogDirectories directories;

  AlterReplicaLogDirsHandler(
      Supplier<ClusterImage> images,
      LiveSettings settings,
      Replicas replicas,
      LogDirectories directories) {
    super(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2);
    this.images = images;
    this.settings = settings;
    this.replicas = replicas;
    this.directories = directories;
  }

  @Override
  public void handle(AlterReplicaLogDirsRequestData request, Call call) {
    Map<TopicPartition, Errors> refused = new LinkedHashMap<>();
    Map<TopicPartition, LogDirectory> targets = new LinkedHashMap<>();
    for (AlterReplicaLogDir wanted : request.dirs()) {
      Optional<LogDirectory> directory = directory(wanted.path());
      Errors error = directory.map(this::checkTargetDirectory).orElse(Errors.LOG_DIR_NOT_FOUND);
      for (AlterReplicaLogDirTopic topic : wanted.topics()) {
        for (int number : topic.partitions()) {
          TopicPartition partition = new TopicPartition(topic.name(), number);
          if (error == Errors.NONE) {
            targets.put(partition, directory.orElseThrow());
          } else {
            refused.put(partition, error);
          }
        }
      }
    }
    Futures.respond(
        call,
        replicas.move(targets),
        moved -> toResponse(moved, refused),
        error -> {
          targets.keySet().forEach(each -> refused.put(each, error));
          return toResponse(Map.of(), refused);
        });
  }

  private Errors checkTargetDirectory(LogDirectory directory) {
    if (directory.failure().isPresent()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    return settings.isCordoned(directory.path(), images.get())
        ? Errors.INVALID_REPLICA_ASSIGNMENT
        : Errors.NONE;
  }

  private Optional<LogDirectory> directory(String path) {
    try {
      return directories.directoryAt(Path.of(path));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  private static AlterReplicaLogDirsResponseData toResponse(
      Map<TopicPartition, Errors> moved, Map<TopicPartition, Errors> refused) {
    Map<String, AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult> topics =
        new TreeMap<>();
    Map<TopicPartition, Errors> all = new LinkedHashMap<>(refused);
    all.putAll(moved);
    all.forEach((partition, error) ->
        topics
            .computeIfAbsent(
                partition.topic(),
                name ->
                    new AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult()
                        .setTopicName(name))
            .partitions()
            .add(
                new AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult()
                    .setPartitionIndex(partition.partition())
                    .setErrorCode(error.code())));
    return new AlterReplicaLogDirsResponseData().setResults(List.copyOf(topics.values()));
  }
}
