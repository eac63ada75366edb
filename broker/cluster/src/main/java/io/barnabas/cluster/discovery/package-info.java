/**
 * Owns the APIs by which clients find brokers, leaders and coordinators. Start at {@link
 * io.barnabas.cluster.discovery.DiscoveryFeature}.
 */
@NullMarked
package io.barnabas.cluster.discovery;

import org.jspecify.annotations.NullMarked;
