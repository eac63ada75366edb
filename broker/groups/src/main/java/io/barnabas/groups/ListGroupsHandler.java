package io.barnabas.groups;

import io.barnabas.api.Handler;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * ListGroups, versions 0 to 5: the groups that this node coordinates, or an error if it does not
 * know all of them. Version 1 has a throttle time, 3 the compact encoding, 4 states and a filter
 * for them, 5 types and a filter for them.
 */
final class ListGroupsHandler extends Handler<ListGroupsRequestData> {
  private final Groups groups;

  ListGroupsHandler(Groups groups) {
    super(ApiKeys.LIST_GROUPS, 0, 5);
    this.groups = groups;
  }

  @Override
  public void handle(ListGroupsRequestData request, Call call) {
    ListGroupsResponseData response = new ListGroupsResponseData();
    try {
      groups
          .coordinator()
          .readAll(state -> GroupReads.list(state, request.statesFilter(), request.typesFilter()))
          .forEach(response.groups()::addAll);
      Access access = call.access();
      if (!access.allowsInListing(
          AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
        response
            .groups()
            .removeIf(group ->
                !access.allowsInListing(
                    AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId()));
      }
    } catch (ApiException e) {
      response = new ListGroupsResponseData().setErrorCode(Errors.forException(e).code());
    }
    call.respond(response);
  }
}
