package io.barnabas.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DelayLineTest {
  private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);

  @Test
  void bytesArriveInOrderAndNeverEarlyAndSoDoesTheEnd() throws Exception {
    byte[] bytes = new byte[1 << 20];
    new Random(0).nextBytes(bytes);
    try (DelayLine line = new DelayLine();
        ServerSocket server = new ServerSocket(0, 1, LOCAL);
        Socket client = new Socket(LOCAL, line.forwardTo(server.getLocalPort()))) {
      line.setRoundTrip(ROUND_TRIP);
      long beganNanos = System.nanoTime();
      client.getOutputStream().write(bytes);
      try (Socket accepted = server.accept()) {
        accepted.getOutputStream().write(accepted.getInputStream().readNBytes(bytes.length));
      }

      assertThat(client.getInputStream().readAllBytes()).isEqualTo(bytes);
      assertThat(System.nanoTime() - beganNanos).isGreaterThanOrEqualTo(ROUND_TRIP.toNanos());
    }
  }
}
