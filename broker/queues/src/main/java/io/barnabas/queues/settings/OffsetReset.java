package io.barnabas.queues.settings;

import java.time.Duration;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Where a share group begins to read a partition: share.auto.offset.reset. */
public sealed interface OffsetReset {
  /** The timestamp to look up, as in ListOffsets: -1 for the latest offset, -2 for the earliest. */
  long timestampMs(long nowMs);

  /** Reads a valid value of the setting. */
  static OffsetReset parse(String value) {
    return switch (value) {
      case "latest" -> new Latest();
      case "earliest" -> new Earliest();
      default -> new ByDuration(Duration.parse(value.substring("by_duration:".length())));
    };
  }

  /** Starts consuming at the end of the log. */
  record Latest() implements OffsetReset {
    @Override
    public long timestampMs(long nowMs) {
      return ListOffsetsRequest.LATEST_TIMESTAMP;
    }
  }

  /** Starts consuming at the log start offset. */
  record Earliest() implements OffsetReset {
    @Override
    public long timestampMs(long nowMs) {
      return ListOffsetsRequest.EARLIEST_TIMESTAMP;
    }
  }

  /** Starts consuming at the first record that is no older than the given age. */
  record ByDuration(Duration age) implements OffsetReset {
    @Override
    public long timestampMs(long nowMs) {
      // Negative timestamps have other meanings.
      return age.compareTo(Duration.ofMillis(nowMs)) < 0 ? nowMs - age.toMillis() : 0;
    }
  }
}
