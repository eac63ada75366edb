package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.settings.GivenSetting.Use;
import io.barnabas.settings.SettingDescriptions.Description;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;

/** What a feature gets by declaring a setting. */
class SettingCatalogTest {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();
  private static final Setting<Integer> SIZE =
      DECLARE.ofInt("queue.size", 5, atLeast(1)).live().per(Setting.Scope.LISTENER).doc("A size.");

  /** Without this declaration, it is a setting that only Apache Kafka uses. */
  private static final Setting<Integer> THREADS =
      DECLARE.ofInt("num.io.threads", 2, atLeast(2)).doc("Threads.");

  private static final Declarations FEATURE = DECLARE.build(SettingCatalogTest::check);

  private final SettingCatalog catalog = SettingCatalog.of(FEATURE);

  private record Ratio(int value) {}

  private static void check(SettingsReader reader) throws SettingsException {
    reader.requireValid(SIZE);
    if (reader.values().get(THREADS) > reader.values().get(SIZE)) {
      throw new SettingsException("The setting %s exceeds %s.".formatted(THREADS, SIZE));
    }
    reader.keep(new Ratio(reader.values().get(SIZE) / reader.values().get(THREADS)));
  }

  @Test
  void aDeclaredSettingIsReadAndDescribed() throws SettingsException {
    NodeSettings settings =
        catalog.parse(Map.of("queue.size", "8", "listener.name.plaintext.queue.size", "9"));

    assertThat(settings.get(SIZE)).isEqualTo(8);
    assertThat(settings.values().forListener("PLAINTEXT").get(SIZE)).isEqualTo(9);
    assertThat(settings.values().ifGiven(THREADS)).isEmpty();
    assertThat(settings.part(Ratio.class)).isEqualTo(new Ratio(4));
    assertThat(settings.descriptions().find("queue.size").flatMap(Description::value))
        .contains("8");
    assertThat(catalog.ofBrokers().changeable().names()).contains("queue.size");
    assertThat(catalog.verdicts(Map.of("queue.sise", "1")).getFirst().sentence())
        .contains("queue.size");
  }

  @Test
  void aDeclarationReplacesTheRowOfKafkasSetting() {
    Map<String, String> given = Map.of("num.io.threads", "3");

    assertThat(SettingCatalog.of().verdicts(given).getFirst().use()).isEqualTo(Use.WITHOUT_EFFECT);
    assertThat(catalog.verdicts(given).getFirst().use()).isEqualTo(Use.IN_USE);
    assertThat(catalog.ofBrokers().atStart()).contains("num.io.threads");
    assertThat(catalog.isChangeable("num.io.threads")).isFalse();
  }

  @Test
  void aCheckIsSkippedIfASettingThatItNeedsIsInvalid() {
    assertThatThrownBy(() -> catalog.parse(Map.of("num.io.threads", "6")))
        .hasMessage("The setting num.io.threads exceeds queue.size.");
    assertThat(catalog.verdicts(Map.of("num.io.threads", "6", "queue.size", "0")))
        .extracting(GivenSetting::use)
        .containsExactly(Use.IN_USE, Use.WRONG);
  }

  @Test
  void mistakesInDeclarationsAreRefused() throws SettingsException {
    NodeSettings without = SettingCatalog.of().parse(Map.of());

    assertThatThrownBy(() -> without.get(SIZE)).hasMessageContaining("catalog lacks");
    assertThatThrownBy(() -> catalog.with(FEATURE)).isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> DECLARE.ofBoolean("late", true).doc("Late."))
        .hasMessageContaining("after build");
  }
}
