/**
 * Owns the balancer's work on the active controller: it watches brokers and disks, plans moves that
 * heal and even out the cluster, drives all queued moves, and replaces lost voters. Start at {@link
 * io.barnabas.balancer.Balancer}.
 */
@NullMarked
package io.barnabas.balancer;

import org.jspecify.annotations.NullMarked;
