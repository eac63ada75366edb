/**
 * Owns the history of leaders, ISRs, replica sets, brokers and active controllers.
 *
 * <p>The metadata log stores only times and causes. Every node derives the same numbered events
 * from it, and no decision reads them. The history is immutable, and has a size limit for each
 * partition and node.
 *
 * <p>Start at {@link io.barnabas.metadata.history.DecisionEvents}, which derives events from
 * metadata records, and at {@link io.barnabas.metadata.history.ClusterHistory}, which stores them.
 */
@NullMarked
package io.barnabas.metadata.history;

import org.jspecify.annotations.NullMarked;
