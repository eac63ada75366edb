package io.barnabas.records;

import io.barnabas.api.Countdown;
import io.barnabas.api.Handler;
import io.barnabas.api.LegacyErrors;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * DeleteRecords, versions 0 to 2 (2: compact encoding): moves the start of a log to an offset; -1
 * means the high watermark. Responds when all in-sync replicas have the new start on disk. A
 * deletion that takes longer than the request allows gets REQUEST_TIMED_OUT and goes on. Internal
 * topics are refused. If a request names a partition more than once, the last mention counts.
 *
 * <p>Kafka waits for all replicas on live brokers, including those that still copy the partition.
 * It does not wait for dead brokers, however few replicas are left. Here as many replicas must be
 * in the ISR as for acks=all. A replica deletes the records before it joins the ISR, so no later
 * leader has them. With too few in-sync replicas, the leader deletes and returns
 * NOT_ENOUGH_REPLICAS_AFTER_APPEND. Clients then ask again.
 */
final class DeleteRecordsHandler extends Handler<DeleteRecordsRequestData> {
  private static final long UNKNOWN = -1;

  private final World world;
  private final Replicas replicas;

  DeleteRecordsHandler(World world, Replicas replicas) {
    super(ApiKeys.DELETE_RECORDS, 0, 2);
    this.world = world;
    this.replicas = replicas;
  }

  @Override
  public void handle(DeleteRecordsRequestData request, Call call) {
    DeleteRecordsResponseData response = new DeleteRecordsResponseData();
    ReplicaLookup lookup = replicas.lookup(call.client().hasConnection(), call::recordRemoteWait);
    List<Deleting> deleting = new ArrayList<>();
    Countdown countdown =
        new Countdown(() -> {
          deleting.forEach(Deleting::copyOutcomeToResponse);
          translateErrors(response, call.version());
          call.respond(response);
        });
    lastMentions(request)
        .forEach((topic, partitions) -> {
          boolean mayDelete = call.access().allows(AclOperation.DELETE, ResourceType.TOPIC, topic);
          DeleteRecordsTopicResult topicResult = new DeleteRecordsTopicResult().setName(topic);
          response.topics().add(topicResult);
          for (DeleteRecordsPartition partition : partitions.values()) {
            DeleteRecordsPartitionResult result =
                new DeleteRecordsPartitionResult()
                    .setPartitionIndex(partition.partitionIndex())
                    .setLowWatermark(UNKNOWN);
            topicResult.partitions().add(result);
            if (mayDelete) {
              delete(lookup, topic, partition, result, countdown).ifPresent(deleting::add);
            } else {
              result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            }
          }
        });
    countdown.start(world.clock(), request.timeoutMs());
  }

  private static void translateErrors(DeleteRecordsResponseData response, short version) {
    for (DeleteRecordsTopicResult topic : response.topics()) {
      for (DeleteRecordsPartitionResult partition : topic.partitions()) {
        Errors error = Errors.forCode(partition.errorCode());
        partition.setErrorCode(
            LegacyErrors.translateForVersion(ApiKeys.DELETE_RECORDS, version, error).code());
      }
    }
  }

  private static Map<String, Map<Integer, DeleteRecordsPartition>> lastMentions(
      DeleteRecordsRequestData request) {
    Map<String, Map<Integer, DeleteRecordsPartition>> last = new LinkedHashMap<>();
    for (DeleteRecordsTopic topic : request.topics()) {
      Map<Integer, DeleteRecordsPartition> partitions =
          last.computeIfAbsent(topic.name(), name -> new LinkedHashMap<>());
      topic.partitions().forEach(asked -> partitions.put(asked.partitionIndex(), asked));
    }
    return last;
  }

  private static Optional<Deleting> delete(
      ReplicaLookup lookup,
      String topic,
      DeleteRecordsPartition asked,
      DeleteRecordsPartitionResult result,
      Countdown countdown) {
    CompletableFuture<Long> lowWatermark;
    try {
      TopicPartition name = new TopicPartition(topic, asked.partitionIndex());
      if (TopicImage.isInternal(topic)) {
        throw new InvalidTopicException("Records of internal topics are not deleted");
      }
      lowWatermark = lookup.require(name).deleteRecords(asked.offset());
    } catch (ApiException e) {
      result.setErrorCode(Errors.forException(e).code());
      return Optional.empty();
    }
    Deleting wait = new Deleting(result);
    countdown.expectEvent();
    var _ =
        lowWatermark.whenComplete((offset, failure) -> {
          wait.outcome =
              failure == null
                  ? new Outcome(Errors.NONE, offset)
                  : new Outcome(error(failure), UNKNOWN);
          countdown.eventHappened();
        });
    return Optional.of(wait);
  }

  private static Errors error(Throwable failure) {
    return Errors.forException(FutureFailures.cause(failure));
  }

  private record Outcome(Errors error, long lowWatermark) {}

  /** The pending deletion of records in one partition. Any thread may set its outcome. */
  private static final class Deleting {
    private final DeleteRecordsPartitionResult result;
    private volatile Outcome outcome = new Outcome(Errors.REQUEST_TIMED_OUT, UNKNOWN);

    Deleting(DeleteRecordsPartitionResult result) {
      this.result = result;
    }

    void copyOutcomeToResponse() {
      Outcome settled = outcome;
      result.setErrorCode(settled.error().code()).setLowWatermark(settled.lowWatermark());
    }
  }
}
