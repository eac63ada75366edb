/**
 * Judges what {@code cluster status} and {@code explain} say. Start at {@link
 * io.barnabas.clusters.simulation.verdict.VerdictFeature}.
 */
@NullMarked
package io.barnabas.clusters.simulation.verdict;

import org.jspecify.annotations.NullMarked;
