/**
 * The simulation of a mirror between two clusters. {@code MirroredPartition} has its rules. Start
 * at {@code MirrorFeature}.
 */
@NullMarked
package io.barnabas.clusters.simulation.mirror;

import org.jspecify.annotations.NullMarked;
