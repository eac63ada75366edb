package io.barnabas.server.api;

import io.barnabas.net.ApiHandler;
import io.barnabas.server.verification.TransactionVerifier;
import java.util.List;

/** The APIs of groups and of the offsets that they commit, also in transactions. */
final class GroupApis {
  private GroupApis() {}

  static List<ApiHandler<?>> handlers(
      ControlContext context, Groups groups, TransactionVerifier verifier) {

    return List.of(
        new FindCoordinatorHandler(context),
        new OffsetCommitHandler(groups),
        new TxnOffsetCommitHandler(context.replicas(), groups, verifier),
        new OffsetFetchHandler(groups, new CoordinatorCheck(context)::confirm),
        new OffsetDeleteHandler(context, groups),
        new JoinGroupHandler(context, groups),
        new SyncGroupHandler(context, groups),
        new HeartbeatHandler(groups),
        new LeaveGroupHandler(groups),
        new DescribeGroupsHandler(groups),
        new ListGroupsHandler(groups),
        new DeleteGroupsHandler(groups),
        new ConsumerGroupHeartbeatHandler(context, groups),
        new ConsumerGroupDescribeHandler(context, groups),
        new StreamsGroupHeartbeatHandler(context, groups),
        new StreamsGroupDescribeHandler(context, groups),
        new WriteTxnMarkersHandler(context.world(), context.replicas(), groups));
  }
}
