/**
 * The measures of transactions, on one node and on three. Start reading at {@link
 * io.barnabas.bench.transactions.TransactionMeasure}.
 */
@NullMarked
package io.barnabas.bench.transactions;

import org.jspecify.annotations.NullMarked;
