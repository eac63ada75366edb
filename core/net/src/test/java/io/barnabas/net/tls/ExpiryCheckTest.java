package io.barnabas.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.tasks.CertificateExpiry;
import io.barnabas.world.tasks.CertificateExpiry.State;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ExpiryCheckTest {
  private static CertificateExpiry check(List<Map<String, String>> stores) throws TlsException {
    Map<String, Object> configs = new HashMap<>();
    configs.put("ssl.protocol", "TLSv1.3");
    configs.put("ssl.cipher.suites", List.of());
    configs.put("ssl.enabled.protocols", List.of());
    for (Map<String, String> store : stores) {
      store.forEach((name, value) ->
          configs.put(name, name.endsWith("password") ? new Password(value) : value));
    }
    World world = RealWorld.create();
    new ExpiryCheck(world).run(TlsEngines.load(new TlsSettings("SSL", configs)));
    return world.tasks().certificates().getFirst();
  }

  @Test
  void anAuthorityThatExpiresFirstCounts(@TempDir Path directory) throws Exception {
    Certificates certificates = new Certificates(directory);
    var _ = certificates.showingWithDaysLeft("authority", 3);
    Map<String, String> chain = certificates.showingSigned("first", "authority", 2);
    Map<String, String> leaf = certificates.showingSigned("second", "authority", 1);

    assertThat(check(List.of(leaf)).state()).isEqualTo(State.VALID);
    assertThat(
            List.of(
                check(List.of(chain)), check(List.of(leaf, certificates.trustingIn("authority")))))
        .allSatisfy(expiry -> {
          assertThat(expiry.subject()).isEqualTo("CN=authority");
          assertThat(expiry.state()).isEqualTo(State.EXPIRES_SOON);
        });
  }
}
