package io.barnabas.api.simulated;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * States the versions that a test's node serves. Other nodes ask for them at the start of a
 * connection.
 */
public record ServedVersions(List<ApiHandler<?>> others)
    implements ApiHandler<ApiVersionsRequestData> {

  /** Combines some handlers with one of these, by API. */
  public static Map<ApiKeys, ApiHandler<?>> with(Collection<? extends ApiHandler<?>> handlers) {
    List<ApiHandler<?>> all = new ArrayList<>(handlers);
    all.add(new ServedVersions(List.copyOf(handlers)));
    return all.stream().collect(Collectors.toMap(ApiHandler::api, Function.identity()));
  }

  @Override
  public ApiKeys api() {
    return ApiKeys.API_VERSIONS;
  }

  @Override
  public short oldestVersion() {
    return 0;
  }

  @Override
  public short newestVersion() {
    return 0;
  }

  @Override
  public void handle(ApiVersionsRequestData request, Call call) {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    for (ApiHandler<?> each : others) {
      response
          .apiKeys()
          .add(
              new ApiVersion()
                  .setApiKey(each.api().id)
                  .setMinVersion(each.oldestVersion())
                  .setMaxVersion(each.newestVersion()));
    }
    call.respond(response);
  }
}
