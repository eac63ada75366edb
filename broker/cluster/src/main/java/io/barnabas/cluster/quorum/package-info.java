/**
 * Owns the APIs for the quorum's voters, the registrations of nodes and feature levels. Start at
 * {@link io.barnabas.cluster.quorum.QuorumFeature}.
 */
@NullMarked
package io.barnabas.cluster.quorum;

import org.jspecify.annotations.NullMarked;
