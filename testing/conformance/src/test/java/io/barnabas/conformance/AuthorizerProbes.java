package io.barnabas.conformance;

import io.barnabas.conformance.AclProbes.Probe;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/**
 * The requests of {@link AuthorizerCallsTest}. It adds the APIs that {@link AclProbes} lacks, and
 * requests whose checks depend on the members of a group or on an open transaction.
 */
final class AuthorizerProbes {
  static final List<String> TOPICS = List.of("acl-topic", "acl-topic-2");
  static final String CONSUMERS = "live-consumers";
  static final String WORKERS = "live-workers";
  static final String STREAMS = "live-streams";
  static final String TRANSACTION = "open-transaction";

  private static final int NOWHERE = 99;
  private static final int HMAC_BYTES = 64;

  private AuthorizerProbes() {}

  private static Probe probe(String about, ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return new Probe((api.name + " " + about).strip(), api, api.latestVersion(), request);
  }

  /** Returns the requests that leave nothing behind that another request could list. */
  static List<Probe> harmless(Subject.Topic topic, long transactionalProducerId) {
    List<Probe> all = new ArrayList<>(AclProbes.of(topic));
    all.addAll(ShareAclProbes.of(topic));
    all.addAll(aboutLiveResources());
    all.addAll(ofRemainingApis());
    var markers = TransactionRequests.markerNowhere();
    markers.markers().getFirst().setProducerId(transactionalProducerId);
    all.add(probe("of a known producer", markers));
    return all;
  }

  private static List<Probe> aboutLiveResources() {
    return List.of(
        probe(
            "with members",
            new ConsumerGroupDescribeRequestData()
                .setGroupIds(List.of(CONSUMERS))
                .setIncludeAuthorizedOperations(true)),
        probe("with members", new ShareGroupDescribeRequestData().setGroupIds(List.of(WORKERS))),
        probe(
            "with a topology",
            new StreamsGroupDescribeRequestData()
                .setGroupIds(List.of(STREAMS))
                .setIncludeAuthorizedOperations(true)),
        probe(
            "with partitions",
            new DescribeTransactionsRequestData().setTransactionalIds(List.of(TRANSACTION))),
        probe(
            "with two topics",
            new ConsumerGroupHeartbeatRequestData()
                .setGroupId(CONSUMERS)
                .setMemberId("x")
                .setMemberEpoch(5)
                .setSubscribedTopicNames(TOPICS)),
        probe(
            "with two topics",
            new ShareGroupHeartbeatRequestData()
                .setGroupId(WORKERS)
                .setMemberId(new Uuid(1, 2).toString())
                .setMemberEpoch(5)
                .setSubscribedTopicNames(TOPICS)),
        probe("with two topics", joinStreams(STREAMS, List.of()).setMemberEpoch(5)));
  }

  private static List<Probe> ofRemainingApis() {
    var loggers = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
    loggers
        .resources()
        .add(
            new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER_LOGGER.id())
                .setResourceName("1"));
    var acl = PluginSubjects.allowing("no", AclOperation.READ, "no");
    return List.of(
        probe("of loggers", loggers),
        probe(
            "with a valid ACL",
            new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(acl)))),
        probe("", new DescribeDelegationTokenRequestData().setOwners(null)),
        probe("", new RenewDelegationTokenRequestData().setHmac(new byte[HMAC_BYTES])),
        probe("", new ExpireDelegationTokenRequestData().setHmac(new byte[HMAC_BYTES])),
        probe("", new AddRaftVoterRequestData().setClusterId("other").setVoterId(NOWHERE)),
        probe("", new RemoveRaftVoterRequestData().setClusterId("other").setVoterId(NOWHERE)),
        probe("", new GetTelemetrySubscriptionsRequestData()),
        probe("", new PushTelemetryRequestData().setMetrics(ByteBuffer.allocate(0))),
        probe(
            "",
            new ApiVersionsRequestData()
                .setClientSoftwareName("probe")
                .setClientSoftwareVersion("1")));
  }

  /**
   * Returns the requests that create or delete something.
   *
   * @param own a name that no other client uses, and under which a topic exists
   */
  static List<Probe> changing(String own, Uuid ownTopic) {
    var byId = new DeleteTopicsRequestData.DeleteTopicState().setName(null).setTopicId(ownTopic);
    return List.of(
        probe(
            "with a regular expression",
            new ConsumerGroupHeartbeatRequestData()
                .setGroupId(own + "-regex")
                .setMemberId("x")
                .setRebalanceTimeoutMs(60_000)
                .setTopicPartitions(List.of())
                .setSubscribedTopicRegex("acl-.*")),
        probe(
            "that creates a topic",
            new MetadataRequest.Builder(List.of(own + "-auto"), true).build().data()),
        probe("that creates a topic", joinStreams(own + "-streams", List.of(own + "-changelog"))),
        probe("by ID", new DeleteTopicsRequestData().setTimeoutMs(60_000).setTopics(List.of(byId))),
        probe(
            "for another owner",
            new CreateDelegationTokenRequestData()
                .setOwnerPrincipalType("User")
                .setOwnerPrincipalName("other")));
  }

  static StreamsGroupHeartbeatRequestData joinStreams(String group, List<String> changelogs) {
    var reader =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(TOPICS)
            .setStateChangelogTopics(
                changelogs.stream()
                    .map(name -> new StreamsGroupHeartbeatRequestData.TopicInfo().setName(name))
                    .toList());
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId("x")
        .setProcessId("x")
        .setRebalanceTimeoutMs(60_000)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setTopology(
            new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(reader)));
  }
}
