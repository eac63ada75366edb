package io.barnabas.schemas.topic;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.peers.NotSentException;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.schemas.rest.Outcome;
import io.barnabas.schemas.rest.RestException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends a registry change to the leader of {@code _schemas}, and creates that topic at the first
 * change. Thread-safe.
 */
public final class WriteForwarder implements AutoCloseable {
  private static final short VERSION = 2;
  private static final int TIMEOUT_MS = 5_000;

  private final RegistryNode node;
  private final TopicWriter local;
  private final InternalClient.Brokers brokers;
  private final TopicCreator creator;

  public WriteForwarder(RegistryNode node, TopicWriter local) {
    this.node = node;
    this.local = local;
    brokers = node.client().toBrokers("barnabas-schemas-write-", PeerLimits.forClients());
    creator = node.client().newTopicCreator();
  }

  /**
   * Sends a change to the leader once and waits for the outcome. Throws a {@link RestException} if
   * it is refused, fails, or has an unknown outcome.
   */
  public Outcome write(SchemaWrite write) {
    Optional<SchemasTopic> topic = SchemasTopic.in(node.image());
    if (topic.isEmpty()) {
      creator.startCreating(SchemasTopic.NAME);
      throw TopicClient.unavailable("it is being created");
    }
    int leader = topic.get().leader();
    if (leader == PartitionImage.NO_LEADER) {
      throw TopicClient.unavailable("it has no leader");
    }
    return (leader == node.live().atStart().nodeId()
            ? local.submit(write).join()
            : send(leader, write))
        .outcome();
  }

  private SchemaWrite.Result send(int leader, SchemaWrite write) {
    DescribeClusterResponseData reply;
    try {
      reply =
          (DescribeClusterResponseData)
              brokers
                  .send(
                      leader,
                      ApiKeys.DESCRIBE_CLUSTER,
                      VERSION,
                      OperationFields.toDescribeClusterRequest(write),
                      TIMEOUT_MS)
                  .join();
    } catch (CompletionException e) {
      String why = "node %s does not respond".formatted(leader);
      throw e.getCause() instanceof NotSentException
          ? TopicClient.unavailable(why)
          : TopicWriter.unknownOutcome(why);
    }
    return OperationFields.response(reply, write)
        .orElseThrow(() -> refusal(leader, Errors.forCode(reply.errorCode())));
  }

  private static RestException refusal(int leader, Errors error) {
    return switch (error) {
      case NONE, UNSUPPORTED_VERSION ->
          TopicClient.unavailable(
              "its leader, node %s, needs the setting schema.registry.listener".formatted(leader));
      case THROTTLING_QUOTA_EXCEEDED -> TopicClient.unavailable("its leader is busy");
      default -> TopicWriter.unknownOutcome("node %s responds with %s".formatted(leader, error));
    };
  }

  @Override
  public void close() {
    brokers.close();
  }
}
