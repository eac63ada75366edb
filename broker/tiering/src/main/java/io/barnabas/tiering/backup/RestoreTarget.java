package io.barnabas.tiering.backup;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.LogSummary;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieringNode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Changes the cluster that is being restored. Calls block, and are safe to repeat. */
final class RestoreTarget implements AutoCloseable {
  private static final short COMMIT_VERSION = 9;
  private static final short PRODUCE_VERSION = 12;
  private static final int COMMIT_TIMEOUT_MS = 10_000;
  private static final int SEGMENTS_PER_APPEND = 200;

  private final TieringNode node;
  private final SegmentClient segments;
  private final InternalClient.Brokers brokers;
  private final TopicCreator creator;

  RestoreTarget(TieringNode node, SegmentClient segments) {
    this.node = node;
    this.segments = segments;
    brokers = node.client().toBrokers("barnabas-restore-", PeerLimits.forControl());
    creator = node.client().newTopicCreator();
  }

  /**
   * Returns whether the internal topics for remote segments and group offsets exist, and starts
   * creating those that do not.
   */
  boolean ensureInternalTopics() {
    List<String> missing =
        Stream.of(RemoteSegmentsTopic.NAME, Topic.GROUP_METADATA_TOPIC_NAME)
            .filter(name -> node.image().topicByName(name).isEmpty())
            .toList();
    missing.forEach(creator::startCreating);
    return missing.isEmpty();
  }

  /**
   * Commits the metadata records that a function derives from the current image. If the function
   * throws an ApiException, returns its message instead.
   */
  Optional<String> commitMetadata(Function<ClusterImage, List<MetadataRecord>> records)
      throws IOException {
    Command<Optional<String>> command =
        (image, _) -> {
          try {
            return new Decision<>(records.apply(image), Optional.empty());
          } catch (ApiException e) {
            return new Decision<>(List.of(), Optional.of(String.valueOf(e.getMessage())));
          }
        };
    return StoreFailures.await(node.controller().submit(command));
  }

  /**
   * Adds those restored segments to a partition's list of remote segments that it still lacks, and
   * returns the resulting range. This is fenced once the partition has its first leader.
   */
  TieredRange commit(LogKey key, SegmentsBackup.Chain chain) throws IOException {
    StoreFailures.await(segments.submit(new SegmentCommand.Claim(key, 0, 0, -1)));
    LogSummary log =
        StoreFailures.await(
            segments.submit(new SegmentCommand.RaiseStart(key, 0, chain.startOffset())));
    TieredRange present = log.range();
    List<RemoteSegment> missing =
        chain.segments().stream()
            .dropWhile(each -> !present.isEmpty() && each.baseOffset() != present.endOffset())
            .toList();
    for (List<RemoteSegment> some :
        missing.stream().gather(Gatherers.windowFixed(SEGMENTS_PER_APPEND)).toList()) {
      log =
          StoreFailures.await(segments.submit(new SegmentCommand.Append(key, log.session(), some)));
    }
    return log.range();
  }

  /**
   * Commits a group's offsets. Returns NONE or a permanent error, and throws for a retriable one.
   */
  Errors commit(OffsetCommitRequestData request) throws IOException {
    int coordinator =
        Coordinator.nodeOf(node.image(), Topic.GROUP_METADATA_TOPIC_NAME, request.groupId());
    var response =
        (OffsetCommitResponseData)
            StoreFailures.await(
                brokers.send(
                    coordinator,
                    ApiKeys.OFFSET_COMMIT,
                    COMMIT_VERSION,
                    request,
                    COMMIT_TIMEOUT_MS));
    Errors error =
        response.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(partition -> Errors.forCode(partition.errorCode()))
            .filter(each -> each != Errors.NONE)
            .findFirst()
            .orElse(Errors.NONE);
    if (error.exception() instanceof RetriableException) {
      throw new IOException("a group's offsets were not committed: " + error);
    }
    return error;
  }

  /**
   * Appends a batch to a topic's only partition. After a failure it may be there nevertheless.
   *
   * @return the offset after it
   * @throws ApiException if a repetition would be refused too
   */
  long produce(String topic, MemoryRecords batch) throws IOException {
    if (!node.controller().isActive()) {
      throw new IOException("another controller continues the restore");
    }
    int leader =
        node.image()
            .topicByName(topic)
            .map(found -> found.partitions().get(0))
            .map(PartitionImage::leader)
            .filter(id -> id != PartitionImage.NO_LEADER)
            .orElseThrow(() -> new IOException(topic + " has no leader"));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(COMMIT_TIMEOUT_MS);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
    int count = Objects.requireNonNull(batch.firstBatch().countOrNull());
    var response =
        (ProduceResponseData)
            StoreFailures.await(
                brokers.send(leader, ApiKeys.PRODUCE, PRODUCE_VERSION, request, COMMIT_TIMEOUT_MS));
    var result = response.responses().iterator().next().partitionResponses().getFirst();
    Errors error = Errors.forCode(result.errorCode());
    if (error.exception() instanceof RetriableException) {
      throw new IOException("records of %s were not written: %s".formatted(topic, error));
    }
    error.maybeThrow();
    return result.baseOffset() + count;
  }

  @Override
  public void close() {
    brokers.close();
  }
}
