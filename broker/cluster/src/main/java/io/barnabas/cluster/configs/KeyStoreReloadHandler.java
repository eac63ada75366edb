package io.barnabas.cluster.configs;

import io.barnabas.api.Handler;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.function.BiPredicate;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/**
 * Scripts make Kafka reload a listener's stores by setting their paths again. A node reloads
 * changed files by itself, so such a change is dropped from the request. That happens before the
 * request is forwarded, because only this node knows its paths.
 */
final class KeyStoreReloadHandler extends Handler<IncrementalAlterConfigsRequestData> {
  private final ApiHandler<IncrementalAlterConfigsRequestData> others;
  private final int nodeId;
  private final BiPredicate<String, String> hasTlsValue;

  /**
   * Wraps the handler that checks the client's ACLs and decides the rest of the request.
   *
   * @param hasTlsValue whether a TLS setting of this node already has a value
   */
  KeyStoreReloadHandler(
      ApiHandler<IncrementalAlterConfigsRequestData> others,
      int nodeId,
      BiPredicate<String, String> hasTlsValue) {
    super(others);
    this.others = others;
    this.nodeId = nodeId;
    this.hasTlsValue = hasTlsValue;
  }

  @Override
  public void handle(IncrementalAlterConfigsRequestData request, Call call) {
    if (request.resources().stream().noneMatch(this::isThisNode)) {
      others.handle(request, call);
      return;
    }
    IncrementalAlterConfigsRequestData rest = request.duplicate();
    rest.resources().stream()
        .filter(this::isThisNode)
        .forEach(resource -> resource.configs().removeIf(this::changesNothing));
    others.handle(rest, call);
  }

  private boolean isThisNode(AlterConfigsResource resource) {
    return resource.resourceType() == ConfigResource.Type.BROKER.id()
        && resource.resourceName().equals(Integer.toString(nodeId));
  }

  private boolean changesNothing(AlterableConfig config) {
    return config.configOperation() == OpType.SET.id()
        && config.value() != null
        && hasTlsValue.test(config.name(), config.value());
  }
}
