/**
 * Queries about a whole node: its disks, its traffic, and the last hour of its samples.
 *
 * <p>Start at {@link io.barnabas.reports.node.NodeQuery}.
 */
@NullMarked
package io.barnabas.reports.node;

import org.jspecify.annotations.NullMarked;
