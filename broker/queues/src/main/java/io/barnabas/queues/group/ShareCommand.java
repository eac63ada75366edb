package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.state.GroupCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;

/**
 * A group coordinator command for a share group. All except the heartbeat yield an {@code Errors}
 * value.
 */
sealed interface ShareCommand extends GroupCommand.Extension {
  /** The command for a ShareGroupHeartbeat request. It yields a ShareGroupHeartbeatResponseData. */
  record Heartbeat(ShareGroupHeartbeatRequestData request, Client client) implements ShareCommand {}

  record ResetOffsets(String group, SortedMap<PartitionId, Long> startOffsets, Client client)
      implements ShareCommand {}

  /** Deletes a group's state of some topics. */
  record DeleteOffsets(String group, List<Uuid> topics, Client client) implements ShareCommand {}

  /**
   * The command that reports back which of a task's initializations and deletions the share
   * coordinator has completed.
   *
   * @param storedEpochs for each completed change, its state epoch, or the higher one that fenced
   *     it
   */
  record StateChanged(ShareTask task, Map<PartitionId, Integer> storedEpochs)
      implements ShareCommand {}

  @Override
  default Optional<String> growingGroup() {
    return switch (this) {
      case ShareCommand.Heartbeat beat when beat.request().memberEpoch() >= 0 ->
          Optional.of(beat.request().groupId());
      case ResetOffsets reset -> Optional.of(reset.group());
      case StateChanged outcome -> Optional.of(outcome.task().group());
      case ShareCommand.Heartbeat _, ShareCommand.DeleteOffsets _ -> Optional.empty();
    };
  }
}
