package io.barnabas.security.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Client;
import io.barnabas.security.credentials.DelegationTokens;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.SettingCatalog;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clients that may ask for delegation tokens, and the HMACs of tokens. */
class DelegationTokensTest {
  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT,ANONYMOUS,false",
    "SSL,ANONYMOUS,false",
    "SSL,CN=alice,true",
    "SASL_PLAINTEXT,alice,true"
  })
  void onlyClientsThatHaveProvedTheirIdentityMayAsk(String listener, String user, boolean mayAsk)
      throws Exception {
    InetSocketAddress address = InetSocketAddress.createUnresolved("h", 1);
    KafkaPrincipal principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
    assertThat(
            DelegationTokenInterceptor.hasProvedIdentity(
                SettingCatalog.of(SecuritySettings.ALL).parse(Map.of()),
                new Client(1, listener, address, address, principal)))
        .isEqualTo(mayAsk);
  }

  /** The second test case of RFC 4231. Tokens would stop working if a release computed another. */
  @Test
  void theHmacIsThatOfTheIdWithSha512() throws Exception {
    DelegationTokens tokens =
        new DelegationTokens(withKey("Jefe").delegationTokens().orElseThrow());
    assertThat(HexFormat.of().formatHex(tokens.hmac("what do ya want for nothing?")))
        .startsWith("164b7a7bfcf819e2e395fbe73b56e0a387bd64222e831fd610270cd7ea250554");
  }

  @Test
  void anEmptyKeyIsNone() throws Exception {
    assertThat(withKey("").delegationTokens()).isEmpty();
  }

  private static SecuritySettings withKey(String key) throws Exception {
    return SecuritySettings.of(
        SettingCatalog.of(SecuritySettings.ALL).parse(Map.of("delegation.token.secret.key", key)));
  }
}
