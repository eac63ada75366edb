/**
 * Owns the plan that spreads replicas and leaders evenly over brokers and racks. Start at {@link
 * io.barnabas.metadata.balance.BalancePlan}.
 */
@NullMarked
package io.barnabas.metadata.balance;

import org.jspecify.annotations.NullMarked;
