/** Nodes with several disks, and damage to the files of a stopped node. Start at {@code Damage}. */
@NullMarked
package io.barnabas.clusters.simulation.disks;

import org.jspecify.annotations.NullMarked;
