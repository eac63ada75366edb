package io.barnabas.groups;

import io.barnabas.api.Handler;
import io.barnabas.groups.offset.ResetResponse;
import io.barnabas.net.Call;
import java.util.Optional;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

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
    commits.commit(
        call,
        request,
        call.version(),
        Optional.empty(),
        response -> isOfAdmin ? new ResetResponse(response) : response);
  }
}
