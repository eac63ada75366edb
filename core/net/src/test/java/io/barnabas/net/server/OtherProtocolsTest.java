package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.memory.RequestMemory;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The log names clients of other protocols, instead of an enormous length. */
class OtherProtocolsTest {
  private final World world = RealWorld.create();

  private void expect(byte[] sent, String reason) {
    ConnectionLimits limits = new ConnectionLimits(9, 1 << 20, 1 << 20, 600_000);
    FrameReader frames =
        new FrameReader(
            new ScriptedConnection(ByteBuffer.wrap(sent)),
            new RequestMemory(world, new SlabPool(/* maxQueuedRequestBytes= */ 16 << 20), limits),
            1 << 20,
            () -> {},
            () -> false);
    assertThatThrownBy(frames::readNextFrame).hasMessageContaining(reason);
    frames.close();
  }

  @Test
  void httpIsNamed() {
    for (String line : new String[] {"GET / HTTP/1.1\r\n", "POST /topics/a HTTP/1.1\r\n"}) {
      expect(line.getBytes(StandardCharsets.US_ASCII), "it sent an HTTP request");
    }
  }

  @Test
  void tlsIsNamed() {
    expect(new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc}, "it began with TLS");
  }

  @Test
  void bothVersionsOfTheProxyProtocolAreNamed() {
    for (String header : new String[] {"PROXY UNKNOWN\r\n", "\r\n\r\n\0\r\nQUIT\n"}) {
      expect(header.getBytes(StandardCharsets.US_ASCII), "PROXY protocol");
    }
  }

  @Test
  void otherLengthsAreNotMistakenForAProtocol() {
    expect(new byte[] {0x7f, 0, 0, 0}, "it sent a request of 2130706432 bytes");
    assertThat(OtherProtocols.recognise(100)).isEmpty();
  }
}
