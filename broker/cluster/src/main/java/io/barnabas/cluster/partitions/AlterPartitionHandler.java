package io.barnabas.cluster.partitions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.BrokerRequests;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A leader says which replicas of its partitions are in sync. For brokers; the active controller
 * decides.
 *
 * <p>Versions 2 and 3. Version 3 has the broker epoch of each replica.
 */
final class AlterPartitionHandler extends Handler<AlterPartitionRequestData> {
  private final BrokerRequests requests;

  AlterPartitionHandler(BrokerRequests requests) {
    super(ApiKeys.ALTER_PARTITION, 2, 3);
    this.requests = requests;
  }

  @Override
  public void handle(AlterPartitionRequestData request, Call call) {
    Futures.answer(call, requests.alterPartition(request));
  }
}
