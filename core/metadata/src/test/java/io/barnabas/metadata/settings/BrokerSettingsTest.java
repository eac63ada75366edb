package io.barnabas.metadata.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

class BrokerSettingsTest {
  private final BrokerSettings settings =
      new BrokerSettings(
          new ConfigDef()
              .define("log.retention.ms", ConfigDef.Type.LONG, 1L, ConfigDef.Importance.LOW, ""),
          Set.of("log.retention.hours", "sasl.jaas.config"),
          (_, value) -> value);

  @Test
  void aSettingInHoursPointsToItsDynamicForm() {
    assertThat(settings.refusal(Set.of("log.retention.hours")))
        .endsWith("Or set log.retention.ms, which needs no restart.");
  }

  @Test
  void aSettingOfOneMechanismExists() {
    assertThat(settings.refusal(Set.of("listener.name.out.plain.sasl.jaas.config")))
        .startsWith("Cannot update these configs dynamically")
        .doesNotContain("no setting named");
  }
}
