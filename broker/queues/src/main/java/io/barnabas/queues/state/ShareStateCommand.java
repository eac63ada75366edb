package io.barnabas.queues.state;

/**
 * The calls of {@link ShareStateStore} that append a record. Each gets a {@link ShareStateResult}.
 */
public sealed interface ShareStateCommand {
  SharePartitionKey key();

  record Initialize(SharePartitionKey key, int stateEpoch, long startOffset)
      implements ShareStateCommand {}

  record Read(SharePartitionKey key, int leaderEpoch) implements ShareStateCommand {}

  record Write(SharePartitionKey key, StateWrite write) implements ShareStateCommand {}

  record Delete(SharePartitionKey key, int stateEpoch) implements ShareStateCommand {}
}
