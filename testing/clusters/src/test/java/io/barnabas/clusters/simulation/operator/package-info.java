/**
 * What an operator does to any cluster, and how it must be when all has come to rest. Start at
 * {@code TopicActions}.
 */
@NullMarked
package io.barnabas.clusters.simulation.operator;

import org.jspecify.annotations.NullMarked;
