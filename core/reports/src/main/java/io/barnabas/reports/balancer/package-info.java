/**
 * The query about the balancer: its state, its moves, and the brokers in maintenance.
 *
 * <p>Start at {@link io.barnabas.reports.balancer.BalancerQuery}.
 */
@NullMarked
package io.barnabas.reports.balancer;

import org.jspecify.annotations.NullMarked;
