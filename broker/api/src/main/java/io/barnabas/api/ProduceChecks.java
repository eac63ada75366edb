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
    /** Called once the log has taken the batch, unless that was a repeated one. */
    void appended();
  }

  /** Empty if the topic's records need no check. Called for each batch, so it must be cheap. */
  Optional<Batch> begin(TopicPartition partition, Call call);
}
