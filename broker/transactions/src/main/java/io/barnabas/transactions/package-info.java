/**
 * Owns the APIs of producer ids and transactions, the sending of markers, and the topic {@code
 * __transaction_state}. The decisions are in the package {@code state}. Start at {@link
 * io.barnabas.transactions.TransactionsFeature}.
 */
@NullMarked
package io.barnabas.transactions;

import org.jspecify.annotations.NullMarked;
