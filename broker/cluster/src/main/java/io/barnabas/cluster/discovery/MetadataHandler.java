package io.barnabas.cluster.discovery;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.api.LegacyErrors;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Lists brokers, topics and the leaders of their partitions.
 *
 * <p>Versions 0 to 13. In version 0 no topics means all, from 1 on null means all; 1 has racks, the
 * controller and internal topics; 2 the cluster's id; 3 a throttle time; 4 lets the client forbid
 * the creation of missing topics; 5 has offline replicas; 6 has LISTENER_NOT_FOUND; 7 has leader
 * epochs; 8 has authorized operations; 9 has tagged fields; 10 has topic ids; 11 drops the
 * authorized operations of the cluster; 12 can ask by topic id; 13 has an error for the whole.
 */
final class MetadataHandler extends Handler<MetadataRequestData> {
  private static final int FIRST_WITH_ALL_ERRORS = 6;

  private final ListenerView.Source views;
  private final NodeSettings settings;
  private final TopicCreator creator;

  MetadataHandler(ListenerView.Source views, NodeSettings settings, TopicCreator creator) {
    super(ApiKeys.METADATA, 0, 13);
    this.views = views;
    this.settings = settings;
    this.creator = creator;
  }

  @Override
  public void handle(MetadataRequestData request, Call call) {
    if (usesTopicIdsBeforeVersion12(request, call.version())) {
      call.respond(
          new MetadataRequest(request, call.version())
              .getErrorResponse(0, Errors.INVALID_REQUEST.exception())
              .data());
      return;
    }
    ListenerView view = views.of(call);
    MetadataResponseData response =
        new MetadataResponseData()
            .setClusterId(view.image().clusterId())
            .setControllerId(view.controllerId(settings.nodeId()))
            .setClusterAuthorizedOperations(
                request.includeClusterAuthorizedOperations()
                    ? AuthorizedOperations.onCluster(call.access())
                    : AuthorizedOperations.NOT_ASKED);
    view.brokers()
        .forEach((id, broker) ->
            response
                .brokers()
                .add(
                    new MetadataResponseBroker()
                        .setNodeId(id)
                        .setHost(broker.endpoint().host())
                        .setPort(broker.endpoint().port())
                        .setRack(broker.rack().orElse(null))));
    TopicContext context =
        new TopicContext(view, call.access(), request.includeTopicAuthorizedOperations());
    addTopics(response.topics(), request, context, call);
    adaptToOldVersion(response, call.version());
    call.respond(response);
  }

  private static boolean usesTopicIdsBeforeVersion12(MetadataRequestData request, short version) {
    return version < 12
        && request.topics() != null
        && request.topics().stream()
            .anyMatch(topic -> topic.name() == null || !topic.topicId().equals(Uuid.ZERO_UUID));
  }

  /**
   * What is needed to describe topics in one Metadata response: the listener's view of the cluster,
   * and the client's ACLs.
   *
   * @param operations whether the client has requested its authorized operations on each topic
   */
  private record TopicContext(ListenerView view, Access access, boolean operations) {
    int operationsOn(String topic) {
      return operations
          ? AuthorizedOperations.onTopic(access, topic)
          : AuthorizedOperations.NOT_ASKED;
    }

    boolean mayDescribe(String topic) {
      return access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    boolean mayCreate(String topic) {
      return access.allowsInListing(
              AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
          || access.allows(AclOperation.CREATE, ResourceType.TOPIC, topic);
    }
  }

  private void addTopics(
      MetadataResponseTopicCollection response,
      MetadataRequestData request,
      TopicContext context,
      Call call) {
    List<MetadataRequestTopic> asked = request.topics();
    if (asked == null || (call.version() == 0 && asked.isEmpty())) {
      context.view().image().topics().values().stream()
          .filter(topic -> AccessChecks.showsTopic(context.access(), topic.name()))
          .forEach(topic -> response.mustAdd(describeTopic(topic, context)));
      return;
    }
    boolean creates =
        request.allowAutoTopicCreation() && settings.get(DiscoveryFeature.AUTO_CREATE_TOPICS);
    for (Object key : distinctTopicIdsOrNames(asked)) {
      response.mustAdd(
          key instanceof Uuid id
              ? describeTopicById(id, context)
              : describeTopicByName((String) key, context, creates, call));
    }
  }

  /** The requested topics, each once: by id if the request has one, else by name. */
  private static Set<Object> distinctTopicIdsOrNames(List<MetadataRequestTopic> asked) {
    Set<Object> keys = new LinkedHashSet<>();
    for (MetadataRequestTopic topic : asked) {
      boolean hasId = !topic.topicId().equals(Uuid.ZERO_UUID);
      keys.add(hasId || topic.name() == null ? topic.topicId() : topic.name());
    }
    return keys;
  }

  private static MetadataResponseTopic describeTopicById(Uuid id, TopicContext context) {
    return context
        .view()
        .image()
        .topicById(id)
        .map(topic ->
            context.mayDescribe(topic.name())
                ? describeTopic(topic, context)
                : unauthorizedTopicResponse(null).setTopicId(id))
        .orElseGet(() ->
            new MetadataResponseTopic()
                .setTopicId(id)
                .setName(null)
                .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
  }

  /**
   * Returns a topic entry with TOPIC_AUTHORIZATION_FAILED. It reveals nothing about the topic, not
   * even whether it exists.
   */
  private static MetadataResponseTopic unauthorizedTopicResponse(@Nullable String name) {
    return new MetadataResponseTopic()
        .setName(name)
        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
  }

  private MetadataResponseTopic describeTopicByName(
      String name, TopicContext context, boolean creates, Call call) {
    if (!context.mayDescribe(name)) {
      return unauthorizedTopicResponse(name);
    }
    Optional<TopicImage> topic = context.view().image().topicByName(name);
    if (topic.isPresent()) {
      return describeTopic(topic.get(), context);
    }
    boolean valid = Topic.isValid(name);
    if (creates && !context.mayCreate(name)) {
      return unauthorizedTopicResponse(name).setIsInternal(TopicImage.isInternal(name));
    }
    if (valid && creates) {
      creator.startCreating(name, call);
    }
    return new MetadataResponseTopic()
        .setName(name)
        .setIsInternal(TopicImage.isInternal(name))
        .setTopicAuthorizedOperations(context.operationsOn(name))
        .setErrorCode(
            (valid ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION).code());
  }

  private static MetadataResponseTopic describeTopic(TopicImage topic, TopicContext context) {
    MetadataResponseTopic response =
        new MetadataResponseTopic()
            .setName(topic.name())
            .setTopicId(topic.id())
            .setIsInternal(TopicImage.isInternal(topic.name()))
            .setTopicAuthorizedOperations(context.operationsOn(topic.name()));
    for (ListenerView.PartitionView partition : context.view().partitions(topic)) {
      response
          .partitions()
          .add(
              new MetadataResponseData.MetadataResponsePartition()
                  .setPartitionIndex(partition.index())
                  .setErrorCode(partition.error().code())
                  .setLeaderId(partition.leader())
                  .setLeaderEpoch(partition.state().leaderEpoch())
                  .setReplicaNodes(partition.state().replicas())
                  .setIsrNodes(partition.state().isr())
                  .setOfflineReplicas(partition.offline()));
    }
    return response;
  }

  /** Adapts a response for clients of older versions, as Kafka does. */
  private static void adaptToOldVersion(MetadataResponseData response, short version) {
    if (version >= FIRST_WITH_ALL_ERRORS) {
      return;
    }
    for (MetadataResponseTopic topic : response.topics()) {
      for (MetadataResponsePartition partition : topic.partitions()) {
        Errors error = Errors.forCode(partition.errorCode());
        partition.setErrorCode(
            LegacyErrors.translateForVersion(ApiKeys.METADATA, version, error).code());
        if (version == 0) {
          removeUnlistedBrokers(response, partition);
        }
      }
    }
  }

  /**
   * Removes from a partition's replicas and ISR the brokers that the response does not list, and
   * then reports REPLICA_NOT_AVAILABLE. A client of version 0 looks up the address of every broker
   * that is named.
   */
  private static void removeUnlistedBrokers(
      MetadataResponseData response, MetadataResponsePartition partition) {
    List<Integer> replicas = brokersListedIn(response, partition.replicaNodes());
    List<Integer> isr = brokersListedIn(response, partition.isrNodes());
    boolean all =
        replicas.size() == partition.replicaNodes().size()
            && isr.size() == partition.isrNodes().size();
    if (!all && partition.errorCode() == Errors.NONE.code()) {
      partition.setErrorCode(Errors.REPLICA_NOT_AVAILABLE.code());
    }
    partition.setReplicaNodes(replicas).setIsrNodes(isr);
  }

  private static List<Integer> brokersListedIn(
      MetadataResponseData response, List<Integer> brokers) {
    return brokers.stream().filter(id -> response.brokers().find(id) != null).toList();
  }
}
