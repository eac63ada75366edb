package io.barnabas.cluster.discovery;

import io.barnabas.api.Handler;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * FindCoordinator, versions 0 to 6: the broker that coordinates a group or the transactions of a
 * producer. The first request creates the topic of these coordinators. Until it exists the response
 * is COORDINATOR_NOT_AVAILABLE, and clients ask again.
 *
 * <ul>
 *   <li>1: asks for coordinators of transactions, too; an error message and a throttle time
 *   <li>2: no change on the wire
 *   <li>3: compact encoding
 *   <li>4: many keys in one request
 *   <li>5: TRANSACTION_ABORTABLE may be returned
 *   <li>6: asks for coordinators of share partitions, too
 * </ul>
 *
 * While the cluster may have nodes of a release without the requested kind of coordinator, clients
 * get UNSUPPORTED_VERSION, which ends their search.
 */
final class FindCoordinatorHandler extends Handler<FindCoordinatorRequestData> {
  private static final int FIRST_VERSION_WITH_MANY_KEYS = 4;
  private static final int FIRST_WITH_SHARE = 6;
  private static final int NONE = -1;

  private final Supplier<ClusterImage> images;
  private final ListenerView.Source views;
  private final TopicCreator creator;
  private final Function<String, Optional<String>> shareKeys;

  FindCoordinatorHandler(
      Supplier<ClusterImage> images,
      ListenerView.Source views,
      TopicCreator creator,
      Function<String, Optional<String>> shareKeys) {
    super(ApiKeys.FIND_COORDINATOR, 0, 6);
    this.images = images;
    this.views = views;
    this.creator = creator;
    this.shareKeys = shareKeys;
  }

  private record Found(Errors error, String message, int node, String host, int port) {
    static Found none(Errors error, String message) {
      return new Found(error, message, NONE, "", NONE);
    }
  }

  @Override
  public void handle(FindCoordinatorRequestData request, Call call) {
    FindCoordinatorResponseData response = new FindCoordinatorResponseData();
    if (call.version() < FIRST_VERSION_WITH_MANY_KEYS) {
      Found found = find(request.keyType(), request.key(), call);
      response
          .setErrorCode(found.error().code())
          .setErrorMessage(found.message())
          .setNodeId(found.node())
          .setHost(found.host())
          .setPort(found.port());
    } else {
      for (String key : request.coordinatorKeys()) {
        Found found = find(request.keyType(), key, call);
        response
            .coordinators()
            .add(
                new FindCoordinatorResponseData.Coordinator()
                    .setKey(key)
                    .setErrorCode(found.error().code())
                    .setErrorMessage(found.message())
                    .setNodeId(found.node())
                    .setHost(found.host())
                    .setPort(found.port()));
      }
    }
    call.respond(response);
  }

  private Found find(byte keyType, String key, Call call) {
    Errors forbidden = authorizationError(keyType, key, call.access());
    if (forbidden != Errors.NONE) {
      return Found.none(forbidden, forbidden.message());
    }
    ClusterImage image = images.get();
    if (keyType == CoordinatorType.GROUP.id()) {
      String name = Topic.GROUP_METADATA_TOPIC_NAME;
      return find(name, image.topicByName(name), key, call);
    } else if (keyType == CoordinatorType.TRANSACTION.id()) {
      return TransactionTopic.mayBeUsed(image)
          ? find(TransactionTopic.NAME, TransactionTopic.find(image), key, call)
          : Found.none(
              Errors.UNSUPPORTED_VERSION,
              "Transactions begin when the upgrade is finished: the cluster is at %s 0"
                  .formatted(Features.RELEASE));
    }
    return keyType == CoordinatorType.SHARE.id()
        ? findShare(image, key, call)
        : Found.none(Errors.INVALID_REQUEST, "There is no coordinator of type " + keyType);
  }

  private Found find(String name, Optional<TopicImage> topic, String key, Call call) {
    if (topic.isEmpty()) {
      creator.startCreating(name);
      return notAvailable();
    }
    int number = Coordinator.partitionOf(key, topic.get().partitions().size());
    PartitionImage partition = topic.get().partitions().get(number);
    ListenerView view = views.of(call);
    if (partition == null || !view.brokers().containsKey(partition.leader())) {
      return notAvailable();
    }
    MetadataRecord.Endpoint where = view.brokers().get(partition.leader()).endpoint();
    return new Found(Errors.NONE, "", partition.leader(), where.host(), where.port());
  }

  private Found findShare(ClusterImage image, String key, Call call) {
    Optional<String> parsed = shareKeys.apply(key);
    if (call.version() < FIRST_WITH_SHARE || parsed.isEmpty()) {
      return Found.none(
          Errors.INVALID_REQUEST,
          "A share coordinator needs version 6 and a key group:topicId:partition");
    }
    if (!ShareStateTopic.mayBeUsed(image)) {
      return Found.none(
          Errors.UNSUPPORTED_VERSION,
          "Share groups begin when the upgrade is finished: the cluster is at %s %s"
              .formatted(Features.RELEASE, Features.release(image)));
    }
    return find(ShareStateTopic.NAME, ShareStateTopic.find(image), parsed.get(), call);
  }

  private static Errors authorizationError(byte keyType, String key, Access access) {
    if (keyType == CoordinatorType.GROUP.id()) {
      return access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, key)
          ? Errors.NONE
          : Errors.GROUP_AUTHORIZATION_FAILED;
    }
    if (keyType == CoordinatorType.TRANSACTION.id()) {
      return access.allows(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, key)
          ? Errors.NONE
          : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    return keyType != CoordinatorType.SHARE.id()
            || access.allowsOnCluster(AclOperation.CLUSTER_ACTION)
        ? Errors.NONE
        : Errors.CLUSTER_AUTHORIZATION_FAILED;
  }

  private static Found notAvailable() {
    return Found.none(Errors.COORDINATOR_NOT_AVAILABLE, Errors.COORDINATOR_NOT_AVAILABLE.message());
  }
}
