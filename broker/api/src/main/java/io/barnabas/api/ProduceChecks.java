package io.barnabas.api;

import io.barnabas.log.batch.RecordCheck;
import io.barnabas.net.Call;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Lets a feature check the records of producers. Thread-safe. */
public interface ProduceChecks {
  ProduceChecks NONE = (_, _) -> Optional.empty();

  /** The check of one batch. */
  interface Batch extends RecordCheck {
    /** Called after the log has appended the batch, unless the batch was a duplicate. */
    void appended();
  }

  /**
   * Returns the check for a batch produced to this partition, or empty if its topic needs none.
   * Called for every batch, so it must be cheap.
   */
  Optional<Batch> begin(TopicPartition partition, Call call);
}
