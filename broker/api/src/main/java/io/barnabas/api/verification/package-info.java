/**
 * Verifies with the transaction coordinator that a partition belongs to a transaction, before the
 * transaction's first write to it (KIP-890). Start at {@link
 * io.barnabas.api.verification.TransactionVerifier}.
 */
@NullMarked
package io.barnabas.api.verification;

import org.jspecify.annotations.NullMarked;
