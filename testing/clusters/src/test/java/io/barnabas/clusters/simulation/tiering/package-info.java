/**
 * The simulation of tiered storage, and scripted tests with its cluster and clients. Start at
 * {@code TieringFeature}.
 */
@NullMarked
package io.barnabas.clusters.simulation.tiering;

import org.jspecify.annotations.NullMarked;
