package io.barnabas.security.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;

class UnenforcedSecurityTest {
  @Test
  void onlyStoredAndUnenforcedKindsAreReported() throws SettingsException {
    NodeSettings settings = SettingCatalog.of(SecuritySettings.ALL).parse(Map.of());
    ClientQuotaEntity user = new ClientQuotaEntity(Map.of("user", "a"));
    MetadataRecord kept =
        new MetadataRecord.QuotaChanged(user, "producer_byte_rate", Optional.of(1.0));
    String rate = "connection_creation_rate";
    MetadataRecord ofAddress =
        new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("ip", "10.0.0.7")), rate, Optional.of(1.0));
    MetadataRecord ofName =
        new MetadataRecord.QuotaChanged(
            new ClientQuotaEntity(Map.of("ip", "example.org")), rate, Optional.of(1.0));
    assertThat(UnenforcedSecurity.findUnenforced(SecurityImage.EMPTY, settings)).isEmpty();
    assertThat(
            UnenforcedSecurity.findUnenforced(
                ClusterImage.empty("cluster").apply(List.of(kept, ofAddress, ofName)).security(),
                settings))
        .containsExactly(
            "the connection_creation_rate of example.org, which should be given by address");
  }
}
