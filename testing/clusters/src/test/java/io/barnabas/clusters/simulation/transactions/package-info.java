/**
 * The simulation of transactions and compaction. {@code TransactionHistory} has its rules. Start at
 * {@code Transactions}.
 */
@NullMarked
package io.barnabas.clusters.simulation.transactions;

import org.jspecify.annotations.NullMarked;
