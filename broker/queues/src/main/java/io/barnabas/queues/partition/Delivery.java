package io.barnabas.queues.partition;

import io.barnabas.net.StoredRecords;
import java.util.List;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;

/**
 * The records that a fetch has acquired from one partition, and the batches that contain them.
 *
 * @param isLast whether the response must take no records of further partitions
 */
public record Delivery(
    List<AcquiredRecords> ranges, int records, StoredRecords batches, boolean isLast) {}
