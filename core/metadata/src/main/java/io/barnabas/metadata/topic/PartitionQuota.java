package io.barnabas.metadata.topic;

import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;

/** Limits how many partitions a client creates and deletes in a time. For one request. */
public interface PartitionQuota {
  /** Allows any number. */
  PartitionQuota UNLIMITED =
      new PartitionQuota() {
        @Override
        public void begin() {}

        @Override
        public void take(int partitions) {}
      };

  /**
   * Begins a decision of the request. The controller may have to decide a request again: then this
   * gives back the quota that the earlier decision took.
   */
  void begin();

  /**
   * Takes the partitions of one topic.
   *
   * @throws ThrottlingQuotaExceededException if the client must wait; nothing is taken then
   */
  void take(int partitions);
}
