/**
 * Owns the check with a transaction coordinator that a partition is in a transaction, before the
 * first write to it (KIP-890). Start at {@link io.barnabas.api.verification.TransactionVerifier}.
 */
@NullMarked
package io.barnabas.api.verification;

import org.jspecify.annotations.NullMarked;
