package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsoleSettingsTest {
  /** A file of properties keeps them. */
  @Test
  void blanksBehindAnAddressDoNotCount() throws SettingsException {
    NodeSettings settings = ConsoleSettings.CATALOG.parse(Map.of("http.listener", "http://:9404 "));

    assertThat(ConsoleSettings.listener(settings)).contains(new ListenerAddress("HTTP", "", 9404));
  }

  @Test
  void passwordsDependOnTheTlsOfTheConsolesOwnListener() throws Exception {
    assertThat(hasTls("https://:9404", "")).isTrue();
    assertThat(hasTls("https://:9404", "http://:9405")).isFalse();
    assertThat(hasTls("http://:9404", "https://:9405")).isTrue();
  }

  @Test
  void theConsolesOwnListenerMayHaveACertificateOfItsOwn() {
    Map<String, String> given =
        Map.of(
            "console.http.listener", "https://:9405",
            "listener.name.https.ssl.keystore.location", "console.pem");

    assertThat(ConsoleSettings.CATALOG.verdicts(given))
        .extracting(GivenSetting::use)
        .containsExactly(GivenSetting.Use.IN_USE, GivenSetting.Use.IN_USE);
  }

  private static boolean hasTls(String shared, String own) throws Exception {
    Map<String, String> given = Map.of("http.listener", shared, "console.http.listener", own);
    return ConsoleSettings.policy(ConsoleSettings.CATALOG.parse(given)).hasTls();
  }
}
