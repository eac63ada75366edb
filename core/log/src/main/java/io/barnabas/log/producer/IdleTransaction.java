package io.barnabas.log.producer;

/**
 * An open transaction whose producer has written nothing for a while.
 *
 * @param coordinatorEpoch the last one known of its coordinator; 0 if there is none
 * @param guard keeps the marker out if the producer goes on
 */
public record IdleTransaction(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    long firstOffset,
    VerificationGuard guard) {}
