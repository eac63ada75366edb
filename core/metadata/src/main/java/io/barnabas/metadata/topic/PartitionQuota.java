package io.barnabas.metadata.topic;

import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;

/**
 * Limits the rate at which a client creates and deletes partitions. An instance serves one request.
 */
public interface PartitionQuota {
  /** A quota that allows any number of partitions to be created or deleted. */
  PartitionQuota UNLIMITED =
      new PartitionQuota() {
        @Override
        public void begin() {}

        @Override
        public void charge(int partitions) {}
      };

  /**
   * Called at the start of each attempt to decide the request. If the controller decides the
   * request again, this refunds what the earlier attempt has charged.
   */
  void begin();

  /**
   * Charges the partitions of one topic to the client's quota.
   *
   * @throws ThrottlingQuotaExceededException if the client must wait, in which case nothing is
   *     charged
   */
  void charge(int partitions);
}
