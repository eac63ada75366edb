package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.world.simulated.WorldEvent;
import io.barnabas.world.simulated.WorldEvent.Sent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Markers that reach their partitions once more after a while. So does a request that its
 * coordinator has given up and repeated, while the network still had it.
 *
 * <p>Only transactions of transaction.version 2 have an epoch of their own. Without one nobody can
 * tell a late marker from the next transaction's.
 */
final class LateMarkers {
  private static final int MOST_KEPT = 20;

  /** The transaction.version from which on each transaction has an epoch of its own. */
  private static final int OWN_EPOCHS = 2;

  /** A request of a coordinator to the leader of partitions. */
  private record Kept(int node, short version, WriteTxnMarkersRequestData request) {}

  private final Client client;
  private final List<Kept> kept = new ArrayList<>();

  LateMarkers(Client client) {
    this.client = client;
  }

  /** Keeps the newest markers that nodes send to each other. */
  void see(WorldEvent event) {
    if (event instanceof Sent sent && AimedFaults.isRequest(event, ApiKeys.WRITE_TXN_MARKERS)) {
      ByteBuffer bytes = sent.bytes().duplicate();
      bytes.position(Integer.BYTES);
      short version = RequestHeader.parse(bytes).apiVersion();
      if (kept.size() == MOST_KEPT) {
        kept.removeFirst();
      }
      WriteTxnMarkersRequestData request =
          new WriteTxnMarkersRequestData(new ByteBufferAccessor(bytes), version);
      request.markers().removeIf(marker -> marker.transactionVersion() < OWN_EPOCHS);
      int node = Integer.parseInt(sent.to().getHostString().substring(1));
      kept.add(new Kept(node, version, request));
    }
  }

  /** Delivers one of them again. */
  void deliver() {
    if (!kept.isEmpty()) {
      Kept late = kept.get(client.below(kept.size()));
      client.tell(late.node(), ApiKeys.WRITE_TXN_MARKERS, late.version(), late.request());
    }
  }
}
