package io.barnabas.records.replication;

import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.ReadableBatches;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.peers.Peers;
import io.barnabas.replica.link.PeerBatches;
import io.barnabas.reports.Query;
import io.barnabas.reports.tags.OperationFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Sends the {@link RepairRequests} to other brokers. */
record PeerRepairs(NodeIdentity self, Supplier<ClusterImage> images, Peers peers)
    implements PeerBatches {
  private static final short VERSION = 0;
  private static final int TIMEOUT_MS = 5_000;

  @Override
  public CompletableFuture<Optional<ReadableBatches>> find(
      int broker, TopicIdPartition id, OffsetRange offsets) {
    return send(
            broker,
            new RepairRequests.ReadableBatchesQuery(
                id.topicId(), id.topic(), id.partition(), offsets))
        .thenApply(RepairRequests.FoundBatches::batches);
  }

  @Override
  public CompletableFuture<ByteBuffer> read(
      int broker, TopicIdPartition id, ReadableBatches batches, int skippedBytes, int sizeBytes) {
    return send(
            broker,
            new RepairRequests.SegmentBytesQuery(
                id.topicId(), id.topic(), id.partition(), batches, skippedBytes, sizeBytes))
        .thenApply(bytes -> ByteBuffer.wrap(Base64.getDecoder().decode(bytes.base64())));
  }

  private <R> CompletableFuture<R> send(int broker, Query<R> query) {
    return self.brokerAddress(images.get(), broker)
        .map(to ->
            peers
                .send(
                    to,
                    ApiKeys.DESCRIBE_CLUSTER,
                    VERSION,
                    OperationFields.toDescribeClusterRequest(query),
                    TIMEOUT_MS)
                .thenApply(response -> report((DescribeClusterResponseData) response, query)))
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IOException("its address is not known")));
  }

  private static <R> R report(DescribeClusterResponseData response, Query<R> query) {
    if (response.errorCode() != Errors.NONE.code()) {
      throw Errors.forCode(response.errorCode()).exception(response.errorMessage());
    }
    return OperationFields.response(response, query)
        .orElseThrow(() -> new UnsupportedVersionException("it runs an earlier release"));
  }
}
