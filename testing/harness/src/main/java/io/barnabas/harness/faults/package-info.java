/**
 * Networks and disks for nodes, and their faults: partitions, full and hung disks, power cuts.
 *
 * <p>They are network namespaces and loop devices, so they need Linux and root. Promises that
 * nothing made here outlives the JVM that made it, unless that is killed.
 */
@NullMarked
package io.barnabas.harness.faults;

import org.jspecify.annotations.NullMarked;
