/**
 * The findings about the balancer: moves, stalls and maintenance. Start at {@link
 * io.barnabas.admin.explain.balancer.BalancerFindings}.
 */
@NullMarked
package io.barnabas.admin.explain.balancer;

import org.jspecify.annotations.NullMarked;
