/**
 * Scenarios in which greedy or unauthenticated clients must not slow a good one or grow a node's
 * memory.
 */
@NullMarked
package io.barnabas.chaos.scenario.limits;

import org.jspecify.annotations.NullMarked;
