package io.barnabas.coordinator;

import io.barnabas.log.producer.VerificationGuard;
import java.util.Optional;

/**
 * The transaction that records are written in.
 *
 * @param guard if the records may be the first of the transaction in this partition: its
 *     coordinator has confirmed that the partition is in it
 */
public record OpenTransaction(Producer producer, Optional<VerificationGuard> guard) {}
