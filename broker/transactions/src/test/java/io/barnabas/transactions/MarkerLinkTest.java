package io.barnabas.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.Handler;
import io.barnabas.api.Route;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.net.Call;
import io.barnabas.net.peers.PeerLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class MarkerLinkTest {
  /** The caller may be the only thread of a healthy disk. */
  @Test
  void aMarkerForAHungDiskOfThisNodeDoesNotHoldItsCallerAndFailsInTime() {
    ControlNode.run(node -> {
      Handler<WriteTxnMarkersRequestData> hung =
          new Handler<>(ApiKeys.WRITE_TXN_MARKERS, 1, 2) {
            @Override
            public void handle(WriteTxnMarkersRequestData request, Call call) {
              node.world().threads().sleep(TimeUnit.MINUTES.toNanos(1));
              call.respond(new WriteTxnMarkersResponseData());
            }
          };
      node.install(Route.local(hung));
      CompletableFuture<WriteTxnMarkersResponseData> response =
          new MarkerLink(
                  node.world(), 1, node.client().toBrokers("markers", PeerLimits.forClients()))
              .write(1, new WriteTxnMarkersRequestData());
      assertThat(response).isNotDone();
      assertThatThrownBy(response::join).hasCauseInstanceOf(TimeoutException.class);
    });
  }
}
