/**
 * Open and hanging transactions, the partitions that they hold up, and their abort. Start at {@link
 * io.barnabas.admin.transactions.TransactionSummary}.
 */
@NullMarked
package io.barnabas.admin.transactions;

import org.jspecify.annotations.NullMarked;
