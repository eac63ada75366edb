package io.barnabas.groups;

import io.barnabas.api.Handler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles SyncGroup, versions 0 to 5, by which a classic group's leader sends all assignments and
 * each member fetches its own. Responds once the leader's assignments have arrived. The versions
 * add:
 *
 * <ul>
 *   <li>1: a throttle time
 *   <li>3: static members
 *   <li>4: compact encoding
 *   <li>5: the protocol type and name; if they are missing or differ from the group's, the error is
 *       INCONSISTENT_GROUP_PROTOCOL
 * </ul>
 */
final class SyncGroupHandler extends Handler<SyncGroupRequestData> {
  private static final int FIRST_WITH_PROTOCOL = 5;

  private final Supplier<ClusterImage> images;
  private final Groups groups;

  SyncGroupHandler(Supplier<ClusterImage> images, Groups groups) {
    super(ApiKeys.SYNC_GROUP, 0, 5);
    this.images = images;
    this.groups = groups;
  }

  @Override
  public void handle(SyncGroupRequestData request, Call call) {
    if (call.version() >= FIRST_WITH_PROTOCOL
        && (request.protocolType() == null || request.protocolName() == null)) {
      call.respond(
          new SyncGroupResponseData().setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code()));
      return;
    }
    groups.<SyncGroupResponseData>submitAndRespond(
        call,
        AclOperation.READ,
        request.groupId(),
        new GroupCommand.Sync(request, images.get()),
        response -> response,
        error -> new SyncGroupResponseData().setErrorCode(forClient(error).code()));
  }

  /**
   * Tells the member to rejoin while the coordinator is loading. The Java client retries JoinGroup
   * after COORDINATOR_LOAD_IN_PROGRESS, but treats that error as fatal in SyncGroup.
   */
  private static Errors forClient(Errors error) {
    return error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.REBALANCE_IN_PROGRESS : error;
  }
}
