package io.barnabas.log.partition;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets a log's owner keep records that retention would otherwise remove. The suppliers must not
 * block.
 */
public interface RetentionLimits {
  /**
   * Sets the supplier of the offset below which local retention may remove a tiered log's records.
   * The supplier returns empty if no records are tiered, and the total retention then applies.
   */
  void watchTieredEnd(Supplier<OptionalLong> end);

  /**
   * Sets a condition under which retention is skipped. Each retention check evaluates it once,
   * under the log's lock.
   */
  void postponeIf(BooleanSupplier condition);
}
