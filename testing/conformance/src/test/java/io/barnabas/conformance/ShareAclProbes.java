package io.barnabas.conformance;

import static io.barnabas.conformance.ShareRequests.ack;
import static io.barnabas.conformance.ShareRequests.acknowledge;
import static io.barnabas.conformance.ShareRequests.fetch;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;

import io.barnabas.conformance.AclProbes.Probe;
import io.barnabas.conformance.ShareRequests.Ack;
import io.barnabas.conformance.Subject.Topic;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The requests of share groups for {@link AclEnforcementTest}. They leave the group empty. */
final class ShareAclProbes {
  static final String GROUP = "acl-queue";

  private static final String MEMBER = new Uuid(1, 2).toString();

  private ShareAclProbes() {}

  static List<Probe> of(Topic topic) {
    var allOffsets = ShareRequests.describeOffset(GROUP, topic.name());
    allOffsets.groups().getFirst().setTopics(null);
    var state = new ShareStateRequests("acl-state", topic.id(), 0);
    Ack accept = ack(0, 0, ACCEPT);
    List<ApiMessage> requests =
        List.of(
            new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(5)
                .setSubscribedTopicNames(List.of(topic.name())),
            new ShareGroupDescribeRequestData()
                .setGroupIds(List.of(GROUP))
                .setIncludeAuthorizedOperations(true),
            ShareRequests.describeOffset(GROUP, topic.name()),
            allOffsets,
            ShareRequests.deleteOffsets(GROUP, "acl-no"),
            ShareRequests.alterOffset(GROUP, topic.name(), 0, 0),
            fetch(topic, 0, 1).setGroupId(GROUP).setMemberId(MEMBER),
            fetch(topic, 0, 1, accept)
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setShareSessionEpoch(1),
            acknowledge(topic, accept)
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setShareSessionEpoch(-1),
            state.findCoordinator(),
            state.initialize(1, 0),
            state.read(0),
            state.write(new WriteShareGroupStateRequestData.PartitionData()),
            state.summary(),
            state.delete());
    List<Probe> probes = new ArrayList<>();
    for (ApiMessage request : requests) {
      ApiKeys api = ApiKeys.forId(request.apiKey());
      probes.add(
          new Probe(
              api.name + " of a share group #" + probes.size(), api, api.latestVersion(), request));
    }
    return probes;
  }
}
