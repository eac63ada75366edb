/**
 * The arguments and output of {@code barnabas transactions}. Start at {@link
 * io.barnabas.cli.transactions.TransactionsCommand}.
 */
@NullMarked
package io.barnabas.cli.transactions;

import org.jspecify.annotations.NullMarked;
