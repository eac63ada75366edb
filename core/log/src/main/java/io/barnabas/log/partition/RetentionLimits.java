package io.barnabas.log.partition;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Lets a log's owner keep records that retention would remove. No source may block. */
public interface RetentionLimits {
  /**
   * Sets the source of the offset below which local retention may remove a tiered log's records. It
   * gives none if no records are tiered, so that the total retention applies.
   */
  void watchTieredEnd(Supplier<OptionalLong> end);

  /** Each retention check tests the condition once, under the log's lock, and is skipped if so. */
  void postponeIf(BooleanSupplier condition);
}
