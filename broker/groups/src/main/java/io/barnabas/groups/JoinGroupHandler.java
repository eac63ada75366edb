package io.barnabas.groups;

import io.barnabas.api.Handler;
import io.barnabas.control.identity.NewIds;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.world.Randomness;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles JoinGroup, versions 0 to 9, which adds a member to a classic group. Responds when all
 * members have joined the next generation, or the rebalance timeout has passed. The versions add:
 *
 * <ul>
 *   <li>1: a rebalance timeout separate from the session timeout
 *   <li>2: a throttle time
 *   <li>4: a new member first gets its ID with MEMBER_ID_REQUIRED, and joins again with it
 *   <li>5: static members
 *   <li>6: compact encoding
 *   <li>7: the protocol type in the response, and a nullable protocol name
 *   <li>8: the member's reason for joining
 *   <li>9: a leader can be told to skip the assignment
 * </ul>
 */
final class JoinGroupHandler extends Handler<JoinGroupRequestData> {
  private static final int FIRST_WITH_KNOWN_IDS = 4;
  private static final int FIRST_WITHOUT_PROTOCOL_NAME = 7;
  private static final int FIRST_WITHOUT_ASSIGNING = 9;

  private final Supplier<ClusterImage> images;
  private final Randomness randomness;
  private final Groups groups;

  JoinGroupHandler(Supplier<ClusterImage> images, Randomness randomness, Groups groups) {
    super(ApiKeys.JOIN_GROUP, 0, 9);
    this.images = images;
    this.randomness = randomness;
    this.groups = groups;
  }

  @Override
  public void handle(JoinGroupRequestData request, Call call) {
    Uuid drawn = NewIds.generate(randomness);
    GroupCommand.Client client = Groups.client(call);
    GroupCommand.Join join =
        new GroupCommand.Join(
            request,
            client,
            call.version() >= FIRST_WITH_KNOWN_IDS,
            call.version() >= FIRST_WITHOUT_ASSIGNING,
            new UUID(drawn.getMostSignificantBits(), drawn.getLeastSignificantBits()).toString(),
            images.get());
    // A member may wait for minutes, so the error callback must not retain the whole request.
    String memberId = request.memberId();
    groups.<JoinGroupResponseData>submitAndRespond(
        call,
        AclOperation.READ,
        request.groupId(),
        join,
        response -> forVersion(response, call.version()),
        error -> forVersion(refusal(memberId, error), call.version()));
  }

  private static JoinGroupResponseData refusal(String memberId, Errors error) {
    return new JoinGroupResponseData()
        .setErrorCode(error.code())
        .setMemberId(memberId)
        .setGenerationId(-1)
        .setProtocolName(null)
        .setLeader("");
  }

  private static ApiMessage forVersion(JoinGroupResponseData response, short version) {
    return version < FIRST_WITHOUT_PROTOCOL_NAME && response.protocolName() == null
        ? response.setProtocolName("")
        : response;
  }
}
