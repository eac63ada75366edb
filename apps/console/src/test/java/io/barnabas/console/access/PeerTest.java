package io.barnabas.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.http.RequestHead;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, localhost:9404,   accept,            *,     true,  true,  false",
    "::1,       [::1]:9404,       accept,            *,     true,  true,  false",
    "10.0.0.1,  localhost,        accept,            *,     true,  false, false",
    "127.0.0.1, 10.0.0.1,         accept,            *,     true,  false, false",
    "127.0.0.1, log.example.org,  accept,            *,     true,  false, false",
    "127.0.0.1, 127.0.0.1,        accept,            *,     false, false, false",
    "127.0.0.1, 127.0.0.1,        x-forwarded-for,   a,     true,  false, false",
    "127.0.0.1, 127.0.0.1,        forwarded,         for=a, true,  false, false",
    "127.0.0.1, 127.0.0.1,        x-forwarded-proto, http,  true,  false, false",
    "127.0.0.1, 127.0.0.1,        x-forwarded-proto, https, true,  false, true",
    "10.0.0.1,  10.0.0.2,         x-forwarded-proto, https, true,  false, false"
  })
  void onlyALoopbackPeerWithoutSignsOfAProxyIsLocal(
      String address,
      String host,
      String header,
      String value,
      boolean isModern,
      boolean isLocal,
      boolean isEncrypted) {
    RequestHead head =
        new RequestHead("GET", "/", "", isModern, Map.of("host", host, header, value), false);
    Peer peer =
        Peer.of(InetAddress.ofLiteral(address), InetAddress.getLoopbackAddress(), head, false);
    assertThat(peer.isLocal()).isEqualTo(isLocal);
    assertThat(peer.isEncrypted()).isEqualTo(isEncrypted);
  }

  @Test
  void aConnectionThatASidecarPassesOnToThePodsAddressIsNotLocal() {
    RequestHead head = new RequestHead("GET", "/", "", true, Map.of("host", "localhost"), false);
    InetAddress sidecar = InetAddress.ofLiteral("127.0.0.6");
    assertThat(Peer.of(sidecar, InetAddress.ofLiteral("10.0.0.1"), head, false).isLocal())
        .isFalse();
  }
}
