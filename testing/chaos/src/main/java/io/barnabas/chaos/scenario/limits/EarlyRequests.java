package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends each version of each of Kafka's requests before authentication, on a connection of its own.
 */
final class EarlyRequests {
  private static final Set<ApiKeys> OF_AUTHENTICATION =
      Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

  /** A header of version 1 without a client id. */
  private static final int HEADER_BYTES = 10;

  private record Request(ApiKeys api, short version, ByteBuffer frame) {
    boolean isAdvertised(ApiVersionsResponseData advertised) {
      ApiVersion range = advertised.apiKeys().find(api.id);
      return range != null && range.minVersion() <= version && version <= range.maxVersion();
    }
  }

  private final InetSocketAddress node;
  private final List<Request> requests =
      Arrays.stream(ApiKeys.values()).flatMap(EarlyRequests::versionsOf).toList();

  EarlyRequests(InetSocketAddress node) {
    this.node = node;
  }

  private static Stream<Request> versionsOf(ApiKeys api) {
    if (!api.hasValidVersion()) {
      // Kafka has removed this request, so only its key is left.
      ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES).putInt(HEADER_BYTES);
      header.putShort(api.id).putShort((short) 0).putInt(1).putShort((short) -1);
      return Stream.of(new Request(api, (short) 0, header.flip()));
    }
    ApiMessage empty =
        api == ApiKeys.PRODUCE
            ? new ProduceRequestData().setAcks((short) 1)
            : api.messageType.newRequest();
    return api.allVersions().stream()
        .map(version -> new Request(api, version, RawClient.frame(api, version, 1, empty)));
  }

  void check(Report report) throws IOException {
    report.table(
        "%s versions of %s APIs".formatted(requests.size(), ApiKeys.values().length),
        "answered APIs");
    checkBeforeAuthentication("as the first request", _ -> {}, report);
    checkBeforeAuthentication(
        "after SaslHandshake", client -> RawSasl.handshake(client, ClientAccess.SCRAM), report);
    checkBeforeAuthentication(
        "in the middle of SCRAM", client -> RawSasl.beginScram(client, LoginsRun.GOOD), report);
    checkAfterAuthentication(report);
  }

  /**
   * A node also ends a connection for a request that it does not know or cannot read. A response
   * after authentication shows that nothing else was missing before. For the other requests the
   * earlier rounds prove less, so the table names those that the node advertises.
   */
  private void checkAfterAuthentication(Report report) throws IOException {
    UnauthenticatedClients.Behaviour logIn =
        client -> RawSasl.plain(client, LoginsRun.WITHOUT_ACLS);
    List<Request> responded = responded(logIn);
    Set<ApiKeys> apis = apisOf(responded);
    report.row(
        "after authentication", "%s versions of %s APIs".formatted(responded.size(), apis.size()));
    ApiVersionsResponseData advertised = advertised(logIn);
    String silent =
        requests.stream()
            .filter(request -> request.isAdvertised(advertised) && !responded.contains(request))
            .map(request -> request.api().name + " v" + request.version())
            .collect(Collectors.joining(", "));
    report.row(
        "advertised, but without a response after authentication",
        silent.isEmpty() ? "none" : silent);
    if (!apis.containsAll(Set.of(ApiKeys.METADATA, ApiKeys.PRODUCE, ApiKeys.CREATE_TOPICS))) {
      report.complain("after authentication the node answered only " + apis);
    }
  }

  private ApiVersionsResponseData advertised(UnauthenticatedClients.Behaviour begin)
      throws IOException {
    try (RawClient client = RawClient.connect(node)) {
      begin.show(client);
      return client.call(
          ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
    }
  }

  private void checkBeforeAuthentication(
      String when, UnauthenticatedClients.Behaviour begin, Report report) throws IOException {
    Set<ApiKeys> responded = apisOf(responded(begin));
    report.row(when, responded.stream().map(api -> api.name).collect(Collectors.joining(", ")));
    if (!responded.equals(OF_AUTHENTICATION)) {
      report.complain(when + " the node answered " + responded);
    }
  }

  private static Set<ApiKeys> apisOf(List<Request> requests) {
    Set<ApiKeys> apis = EnumSet.noneOf(ApiKeys.class);
    requests.forEach(request -> apis.add(request.api()));
    return apis;
  }

  private List<Request> responded(UnauthenticatedClients.Behaviour begin) throws IOException {
    List<Request> responded = new ArrayList<>();
    for (Request request : requests) {
      try (RawClient client = RawClient.connect(node)) {
        begin.show(client);
        client.sendBytes(request.frame());
        client.receiveFrame().ifPresent(_ -> responded.add(request));
      }
    }
    return responded;
  }
}
