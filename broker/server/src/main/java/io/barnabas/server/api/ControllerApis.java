package io.barnabas.server.api;

import io.barnabas.control.BrokerRequests;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.net.ApiHandler;
import java.util.List;
import java.util.Optional;

/** The APIs that only the active controller carries out. */
final class ControllerApis {
  private ControllerApis() {}

  /**
   * The APIs that clients send to any node, which forwards them to the active controller. {@link
   * IncrementalAlterConfigsHandler} is not among them, because each node does a part of it itself.
   *
   * @param members the members of the cluster; empty on a lone node
   */
  static List<ApiHandler<?>> ofClients(
      ControlContext context, Optional<MembershipRequests> members) {
    return List.of(
        new CreateTopicsHandler(context),
        new DeleteTopicsHandler(context),
        new CreatePartitionsHandler(context),
        new AlterConfigsHandler(context),
        new UpdateFeaturesHandler(context),
        new AlterClientQuotasHandler(context),
        new CreateAclsHandler(context),
        new DeleteAclsHandler(context),
        new AlterUserScramCredentialsHandler(context),
        new AlterPartitionReassignmentsHandler(context),
        new ElectLeadersHandler(context, members.map(MembershipRequests::replicas)),
        new DescribeQuorumHandler(context),
        new AddRaftVoterHandler(context),
        new RemoveRaftVoterHandler(context),
        new UnregisterBrokerHandler(context));
  }

  /**
   * The APIs that nodes send straight to the active controller. Other nodes answer NOT_CONTROLLER.
   */
  static List<ApiHandler<?>> ofNodes(ControlContext context) {
    BrokerRequests requests = new BrokerRequests(context.controller());
    return List.of(
        new AlterPartitionHandler(requests),
        new AllocateProducerIdsHandler(requests),
        new AssignReplicasToDirsHandler(requests));
  }
}
