/**
 * Heals and balances the cluster. {@link io.barnabas.balancer.BalancerFeature} joins the requests,
 * and the thread that runs the balancer while this node is the active controller.
 */
@NullMarked
package io.barnabas.balancer;

import org.jspecify.annotations.NullMarked;
