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
  /** The version of the ApiVersions request that is sent to peers. Every release supports it. */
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
   * Sends an ApiVersions request on a new connection and blocks until the response arrives. No
   * other thread may use the connection yet.
   *
   * @param purpose the client id that the peer sees
   * @throws IOException if the peer gives no valid response
   */
  static PeerVersions requestFromPeer(Connection open, String purpose) throws IOException {
    PeerExchange exchange =
        PeerExchange.of(ApiKeys.API_VERSIONS, VERSION, purpose, new ApiVersionsRequestData());
    ApiVersionsResponseData response =
        (ApiVersionsResponseData) FirstRequests.sendAndReceive(open, exchange);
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
  public short newestCommonVersion(ApiKeys api, short newestHere) {
    return newestCommonVersion(api, oldestVersionSent(api), newestHere);
  }

  short newestCommonVersion(ApiKeys api, int oldestHere, short newestHere) {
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

  /**
   * Returns the oldest version of an API that this node sends to other nodes. Older versions would
   * silently drop fields that nodes need.
   */
  private static int oldestVersionSent(ApiKeys api) {
    return switch (api) {
      // Version 13 added topic ids.
      case FETCH -> 13;
      // Version 3 added the broker epochs of the in-sync replicas.
      case ALTER_PARTITION -> 3;
      // Version 3 has the broker's data directories and its previous epoch.
      case BROKER_REGISTRATION -> 3;
      // Version 1 added the failed data directories.
      case BROKER_HEARTBEAT -> 1;
      default -> api.oldestVersion();
    };
  }
}
