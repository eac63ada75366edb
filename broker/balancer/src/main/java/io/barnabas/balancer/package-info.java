/**
 * Replaces lost replicas and balances the cluster. Start at {@link
 * io.barnabas.balancer.BalancerFeature}, which registers the request handlers and the thread that
 * runs the balancer while this node is the active controller.
 */
@NullMarked
package io.barnabas.balancer;

import org.jspecify.annotations.NullMarked;
