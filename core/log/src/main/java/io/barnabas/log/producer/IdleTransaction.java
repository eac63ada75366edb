package io.barnabas.log.producer;

/**
 * An open transaction whose producer has not written to the partition for a while.
 *
 * @param coordinatorEpoch the last known epoch of its coordinator, or 0 if there is none
 * @param guard makes the log refuse a marker if the producer writes again first
 */
public record IdleTransaction(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    long firstOffset,
    VerificationGuard guard) {}
