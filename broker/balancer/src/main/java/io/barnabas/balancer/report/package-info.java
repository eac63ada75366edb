/**
 * Owns the reports on the balancer's state, its pins and its next moves. Start at {@link
 * io.barnabas.balancer.report.BalancerReports}.
 */
@NullMarked
package io.barnabas.balancer.report;

import org.jspecify.annotations.NullMarked;
