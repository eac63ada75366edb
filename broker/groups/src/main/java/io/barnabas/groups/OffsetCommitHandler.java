package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Handler;
import io.barnabas.groups.offset.ResetResponse;
import io.barnabas.net.Call;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles OffsetCommit, versions 2 to 10, which stores a group's consumed offsets. Responds when
 * the offsets are replicated. The versions add:
 *
 * <ul>
 *   <li>3: a throttle time
 *   <li>5: no retention time in the request
 *   <li>6: leader epochs
 *   <li>7: static members
 *   <li>8: compact encoding
 *   <li>9: member epochs of the consumer protocol
 *   <li>10: topic IDs instead of names
 * </ul>
 */
final class OffsetCommitHandler extends Handler<OffsetCommitRequestData> {
  private final OffsetCommits commits;

  OffsetCommitHandler(Groups groups) {
    super(ApiKeys.OFFSET_COMMIT, 2, 10);
    commits = new OffsetCommits(groups);
  }

  @Override
  public void handle(OffsetCommitRequestData request, Call call) {
    // An admin client's commit is audited as an offset reset even if it is refused or times out.
    boolean isOfAdmin = request.memberId().isEmpty() && Groups.client(call).isAdmin();
    Function<OffsetCommitResponseData, ApiMessage> toClient =
        response -> isOfAdmin ? new ResetResponse(response) : response;
    if (AccessChecks.allowsGroup(call, AclOperation.READ, request.groupId())) {
      commits.commit(
          call, commits.check(request, call.version(), call.access()), Optional.empty(), toClient);
    } else {
      call.respond(
          toClient.apply(OffsetCommits.refusal(request, Errors.GROUP_AUTHORIZATION_FAILED)));
    }
  }
}
