/**
 * Asks the coordinators of transactions whether partitions that this node leads are in them
 * (KIP-890). {@link io.barnabas.server.verification.TransactionVerifier} is where to begin.
 */
@NullMarked
package io.barnabas.server.verification;

import org.jspecify.annotations.NullMarked;
