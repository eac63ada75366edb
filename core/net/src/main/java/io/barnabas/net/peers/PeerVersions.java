package io.barnabas.net.peers;

import io.barnabas.world.Connection;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The versions of each API that a peer serves. The peer states them at the start of each
 * connection, because its release may differ from this node's and may change with a restart.
 */
public final class PeerVersions {
  /** Every release serves this version of ApiVersions. */
  private static final short VERSION = 0;

  private record Range(short oldest, short newest) {}

  private final Map<ApiKeys, Range> served = new EnumMap<>(ApiKeys.class);

  private PeerVersions(ApiVersionsResponseData response) {
    for (ApiVersion each : response.apiKeys()) {
      if (ApiKeys.hasId(each.apiKey())) {
        served.put(ApiKeys.forId(each.apiKey()), new Range(each.minVersion(), each.maxVersion()));
      }
    }
  }

  /**
   * Asks the peer on a new connection and waits for the response. No other thread may use the
   * connection yet.
   *
   * @param purpose names this node to the peer, as the client id
   * @throws IOException if the peer gives no valid response
   */
  static PeerVersions ask(Connection open, String purpose) throws IOException {
    PeerExchange exchange =
        PeerExchange.of(ApiKeys.API_VERSIONS, VERSION, purpose, new ApiVersionsRequestData());
    ApiVersionsResponseData response = (ApiVersionsResponseData) FirstRequests.ask(open, exchange);
    if (response.errorCode() != Errors.NONE.code()) {
      throw new IOException(
          "it does not say which versions it serves: " + Errors.forCode(response.errorCode()));
    }
    return new PeerVersions(response);
  }

  /**
   * The newest version of an API's requests that both nodes know.
   *
   * @param newestHere the newest version that this node can write
   * @throws UnsupportedVersionException if there is no common version; the message is a sentence
   *     for the operator
   */
  public short newest(ApiKeys api, short newestHere) {
    return newest(api, oldestHere(api), newestHere);
  }

  short newest(ApiKeys api, int oldestHere, short newestHere) {
    Range range = served.get(api);
    if (range == null) {
      throw new UnsupportedVersionException(
          "the node there does not serve %s; its release is older or newer than this node's"
              .formatted(api));
    }
    int newest = Math.min(range.newest, newestHere);
    int oldest = Math.max(range.oldest, oldestHere);
    if (newest < oldest) {
      throw new UnsupportedVersionException(
          "the node there serves %s in versions %s to %s, and this node sends versions %s to %s;"
                  .formatted(api, range.oldest, range.newest, oldestHere, newestHere)
              + " upgrade the older one of both");
    }
    return (short) newest;
  }

  /** The oldest version that nodes use. Older ones would silently drop fields that nodes need. */
  private static int oldestHere(ApiKeys api) {
    return switch (api) {
      // Topic ids.
      case FETCH -> 13;
      // Broker epochs of the in-sync replicas.
      case ALTER_PARTITION -> 3;
      // The broker's directories and its last epoch.
      case BROKER_REGISTRATION -> 3;
      // Failed directories.
      case BROKER_HEARTBEAT -> 1;
      default -> api.oldestVersion();
    };
  }
}
