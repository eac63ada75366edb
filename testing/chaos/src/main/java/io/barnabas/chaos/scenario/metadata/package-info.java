/**
 * Scenarios for the cluster metadata: killed and frozen controllers, a topic that is created again,
 * and very many partitions.
 */
@NullMarked
package io.barnabas.chaos.scenario.metadata;

import org.jspecify.annotations.NullMarked;
