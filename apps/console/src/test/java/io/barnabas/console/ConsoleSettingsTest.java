package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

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
}
