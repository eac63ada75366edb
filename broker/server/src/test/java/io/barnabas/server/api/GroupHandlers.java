package io.barnabas.server.api;

import io.barnabas.coordinator.group.state.GroupCommand;
import io.barnabas.coordinator.group.state.GroupsState;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.net.ApiHandler;
import org.apache.kafka.common.message.OffsetFetchRequestData;

/** Handlers of groups for the tests of other features. */
public final class GroupHandlers {
  private GroupHandlers() {}

  /** Reads offsets without asking other nodes whether this one still coordinates them. */
  public static ApiHandler<OffsetFetchRequestData> offsetFetch(
      Coordinator<GroupsState, GroupCommand> coordinator) {
    return new OffsetFetchHandler(new Groups(coordinator), (_, _, asked) -> asked::contains);
  }
}
