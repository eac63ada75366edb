package io.barnabas.server.api;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Scripts make Kafka reload a listener's stores by setting their paths again. A node reloads
 * changed files by itself, so such a change is dropped from the request. That happens before the
 * request is forwarded, because only this node knows its paths.
 *
 * @param others checks the client's ACLs, and decides the rest of the request
 */
record KeyStoreReloadHandler(
    ApiHandler<IncrementalAlterConfigsRequestData> others, NodeSettings settings)
    implements ApiHandler<IncrementalAlterConfigsRequestData> {
  @Override
  public ApiKeys api() {
    return others.api();
  }

  @Override
  public short oldestVersion() {
    return others.oldestVersion();
  }

  @Override
  public short newestVersion() {
    return others.newestVersion();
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
        && resource.resourceName().equals(Integer.toString(settings.nodeId()));
  }

  private boolean changesNothing(AlterableConfig config) {
    return config.configOperation() == OpType.SET.id()
        && config.value() != null
        && settings.hasTlsValue(config.name(), config.value());
  }
}
