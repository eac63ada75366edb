package io.barnabas.queues.fetch;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.CurrentLeaders;
import io.barnabas.net.Call;
import io.barnabas.queues.partition.QueueContext;
import io.barnabas.queues.partition.SharePartitions;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.concurrent.Defects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's components that the ShareFetch and ShareAcknowledge handlers use.
 *
 * @param waitingFetches counts the fetches that have no response yet
 */
public record ShareFetchContext(
    QueueContext context,
    SharePartitions partitions,
    ShareSessions sessions,
    Replicas replicas,
    LongAdder waitingFetches) {
  private static final Logger LOG = LoggerFactory.getLogger(ShareFetchContext.class);

  /**
   * Returns the name of a share partition's topic, after checking that the client may read it.
   *
   * @throws ApiException UNKNOWN_TOPIC_ID or TOPIC_AUTHORIZATION_FAILED
   */
  String readableTopic(SharePartitionKey key, Call call) {
    String topic =
        context
            .images()
            .get()
            .topicById(key.topicId())
            .orElseThrow(Errors.UNKNOWN_TOPIC_ID::exception)
            .name();
    AccessChecks.require(call.access(), AclOperation.READ, topic);
    return topic;
  }

  /** Whether the partition exists, and the client may read it. */
  boolean isReadable(SharePartitionKey key, Call call) {
    return context
        .images()
        .get()
        .topicById(key.topicId())
        .filter(topic -> topic.partitions().containsKey(key.partition()))
        .filter(topic ->
            call.access()
                .allowsInLoggedListing(AclOperation.READ, ResourceType.TOPIC, topic.name()))
        .isPresent();
  }

  /**
   * Returns the partition's current leader for the response if the error says that this broker is
   * not the leader, and otherwise empty.
   */
  Optional<CurrentLeaders.Leader> leaderHintFor(SharePartitionKey key, Errors error, Call call) {
    return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH
        ? Optional.of(
            new CurrentLeaders(context.images(), replicas::refusesClientsForHungDisk)
                .leader(key.topicId(), "", key.partition(), call.client().listenerName()))
        : Optional.empty();
  }

  /**
   * Builds and sends the response on a new virtual thread, so that the connection's thread stays
   * free to notice a disconnect.
   */
  void respondLater(Call call, Supplier<ApiMessage> work) {
    context
        .world()
        .threads()
        .startVirtual(
            "barnabas-share-request",
            () -> {
              ApiMessage response;
              try {
                response = work.get();
              } catch (RuntimeException | Error e) {
                Defects.rethrowIfFatal(e);
                LOG.error("A defect: a share consumer's request has failed", e);
                call.close("The response could not be built");
                return;
              }
              call.respondOnCurrentThread(response);
            });
  }
}
