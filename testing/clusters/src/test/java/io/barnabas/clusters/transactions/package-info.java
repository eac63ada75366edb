/**
 * Tests of transactions across restarts, coordinator failovers and compaction. Start at {@code
 * TransactionsInAClusterTest}.
 */
@NullMarked
package io.barnabas.clusters.transactions;

import org.jspecify.annotations.NullMarked;
