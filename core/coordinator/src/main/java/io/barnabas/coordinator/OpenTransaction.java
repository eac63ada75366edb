package io.barnabas.coordinator;

import io.barnabas.log.producer.VerificationGuard;
import java.util.Optional;

/**
 * The transaction in which a coordinator's records are written.
 *
 * @param guard present if the records may be the transaction's first in this partition. It proves
 *     that the transaction coordinator has confirmed that the partition is part of the transaction
 */
public record OpenTransaction(Producer producer, Optional<VerificationGuard> guard) {}
