/**
 * Owns the commands about nodes: registration, fencing, feature levels and producer ids. Also makes
 * the first records of a re-bootstrapped quorum. Start at {@link
 * io.barnabas.metadata.cluster.RegisterBroker}.
 */
@NullMarked
package io.barnabas.metadata.cluster;

import org.jspecify.annotations.NullMarked;
