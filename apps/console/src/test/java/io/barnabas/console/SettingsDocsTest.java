package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The page that people read says what the code does; {@code -Ddocs.rewrite=true} writes it. */
class SettingsDocsTest {
  private static final Path PAGE = Path.of("../../docs/reference/settings.md");

  private final String reference = SettingsDocs.reference(ConsoleSettings.CATALOG);

  @Test
  void thePageIsThatOfTheCode() throws IOException {
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, reference);
    }
    assertThat(PAGE).content().isEqualTo(reference);
  }

  @Test
  void theReferenceNamesEverySetting() throws SettingsException {
    assertThat(ConsoleSettings.CATALOG.parse(Map.of()).descriptions().all())
        .filteredOn(setting -> !setting.documentation().startsWith("Another name"))
        .isNotEmpty()
        .allSatisfy(setting -> assertThat(reference).contains("`" + setting.name() + "`"));
  }
}
