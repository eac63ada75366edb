/**
 * The health of a cluster: its nodes, quorum and data directories, with advice; changes of voters.
 * Start at {@link io.barnabas.admin.cluster.ClusterHealth}.
 */
@NullMarked
package io.barnabas.admin.cluster;

import org.jspecify.annotations.NullMarked;
