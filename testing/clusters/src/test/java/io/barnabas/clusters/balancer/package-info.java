/**
 * Tests of the balancer: it fills new brokers, and replaces lost brokers, disks and voters. Start
 * at {@code BalancerTest}.
 */
@NullMarked
package io.barnabas.clusters.balancer;

import org.jspecify.annotations.NullMarked;
