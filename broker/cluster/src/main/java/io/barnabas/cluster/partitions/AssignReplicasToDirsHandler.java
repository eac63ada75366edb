package io.barnabas.cluster.partitions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.BrokerRequests;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A broker says in which of its log directories its replicas are. For brokers; the active
 * controller decides.
 *
 * <p>Version 0.
 */
final class AssignReplicasToDirsHandler extends Handler<AssignReplicasToDirsRequestData> {
  private final BrokerRequests requests;

  AssignReplicasToDirsHandler(BrokerRequests requests) {
    super(ApiKeys.ASSIGN_REPLICAS_TO_DIRS, 0, 0);
    this.requests = requests;
  }

  @Override
  public void handle(AssignReplicasToDirsRequestData request, Call call) {
    Futures.answer(call, requests.assignReplicasToDirs(request));
  }
}
