/**
 * Owns the history of leaders, ISRs, replica sets, brokers and active controllers. Start at {@link
 * io.barnabas.metadata.history.DecisionEvents}, which derives events from metadata records, and at
 * {@link io.barnabas.metadata.history.ClusterHistory}, which keeps them within a bound.
 */
@NullMarked
package io.barnabas.metadata.history;

import org.jspecify.annotations.NullMarked;
