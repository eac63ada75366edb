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
 * Removes from an IncrementalAlterConfigs request the TLS settings that it would set to their
 * current values. Scripts send such requests to make Kafka reload a listener's key store or trust
 * store, but a Barnabas node reloads changed files by itself. The settings are removed before the
 * request is forwarded, because only this node has its current paths.
 */
final class KeyStoreReloadHandler extends Handler<IncrementalAlterConfigsRequestData> {
  private final ApiHandler<IncrementalAlterConfigsRequestData> others;
  private final int nodeId;
  private final BiPredicate<String, String> hasTlsValue;

  /**
   * Creates a handler that passes the filtered request to {@code others}, which checks the client's
   * ACLs and applies the remaining changes.
   *
   * @param hasTlsValue tests whether the TLS setting with the given name already has the given
   *     value on this node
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
