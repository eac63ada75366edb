/**
 * What spans all simulations: planted bugs, long runs of seeds, and the check that a seed decides a
 * run. Start at {@code SafetyRules}.
 */
@NullMarked
package io.barnabas.clusters.simulation.suite;

import org.jspecify.annotations.NullMarked;
