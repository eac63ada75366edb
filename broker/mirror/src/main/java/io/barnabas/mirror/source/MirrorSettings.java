package io.barnabas.mirror.source;

import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import java.util.List;

/** A node's settings for all mirrors. Only its own file sets them, never a request. */
public final class MirrorSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  public static final Setting<Boolean> TIERS_NEW_TOPICS =
      DECLARE
          .ofBoolean("mirror.remote.storage.enable", false)
          .doc(
              "Whether mirrors create their topics with remote.storage.enable=true, where the"
                  + " topic's other settings allow it. Set it on all controllers.");

  static final Setting<List<String>> PROVIDERS =
      DECLARE
          .ofList("mirror.config.providers", "")
          .doc(
              "The config providers that a mirror's credentials may refer to. Each must be limited"
                  + " by its parameter allowed.paths, or allowlist.pattern for the environment.");

  static final Setting<List<String>> SOURCES =
      DECLARE
          .ofList("mirror.config.providers.sources", "")
          .doc(
              "The bootstrap servers, as HOST:PORT, of the sources to which values of"
                  + " mirror.config.providers may be sent.");

  static final Setting<List<String>> KERBEROS_SOURCES =
      DECLARE
          .ofList("mirror.kerberos.sources", "")
          .doc(
              "The bootstrap servers, as HOST:PORT, of the sources at which mirrors may"
                  + " authenticate with the Kerberos principal of mirror.kerberos.jaas.config.");

  public static final Declarations ALL = DECLARE.build(MirrorSettings::check);

  private MirrorSettings() {}

  private static void check(SettingsReader reader) throws SettingsException {
    String store = TieredTopicSettings.SYSTEM_ENABLE;
    if (reader.values().get(TIERS_NEW_TOPICS)
        && !Boolean.parseBoolean(reader.values().givenText(store).orElse("").trim())) {
      throw new SettingsException(
          "The setting %s needs %s=true.".formatted(TIERS_NEW_TOPICS.name(), store));
    }
  }
}
