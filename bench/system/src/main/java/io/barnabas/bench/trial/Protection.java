package io.barnabas.bench.trial;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.RawConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** What a node demands of its clients. The default methods are those of an open node. */
interface Protection {
  /** The node serves all clients. */
  Protection NONE = new Protection() {};

  /** What the node is started with. Its listener has the name PLAINTEXT with each protocol. */
  default Map<String, String> nodeSettings() {
    return Map.of();
  }

  /** How the measured clients connect. */
  default Endpoint client(InetSocketAddress node) {
    return Endpoint.plain(node);
  }

  /** Prepares a node that has just started. Fails unless the node shows that it is protected. */
  default void establish(Trial trial) throws Exception {}

  /** Fails unless the node drops a client without TLS. */
  static void requirePlainClientRefused(InetSocketAddress node) throws IOException {
    try (RawConnection connection = new RawConnection(Endpoint.plain(node))) {
      if (hasResponded(connection)) {
        throw new IOException("the node serves a client without TLS");
      }
    }
  }

  private static boolean hasResponded(RawConnection connection) {
    try {
      connection.call(
          ApiKeys.METADATA,
          FirstRecord.METADATA_VERSION,
          new MetadataRequestData().setTopics(List.of()));
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
