package io.barnabas.log.producer;

/**
 * The state of a producer in one partition, as DescribeProducers reports it.
 *
 * @param producerEpoch the producer's latest epoch
 * @param lastSequence the sequence number of its last record, or -1
 * @param lastTimestampMs the timestamp of its last batch
 * @param coordinatorEpoch the coordinator epoch of its last transaction marker, or -1
 * @param currentTxnStartOffset the first offset of its open transaction, or -1
 */
public record ActiveProducer(
    long producerId,
    short producerEpoch,
    int lastSequence,
    long lastTimestampMs,
    int coordinatorEpoch,
    long currentTxnStartOffset) {}
