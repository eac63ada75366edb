package io.barnabas.settings;

import java.util.List;
import java.util.stream.Collectors;

/** Reports unknown or invalid settings. The message has one sentence for each. */
public class SettingsException extends Exception {
  private final transient List<GivenSetting> refused;

  public SettingsException(String sentence) {
    super(sentence);
    refused = List.of();
  }

  SettingsException(List<GivenSetting> refused) {
    super(refused.stream().map(GivenSetting::refusal).collect(Collectors.joining(" ")));
    this.refused = List.copyOf(refused);
  }

  /** Rewords a message of Kafka's library: "setting" for "configuration", and a full stop. */
  static String sentence(Exception refusal) {
    String sentence =
        String.valueOf(refusal.getMessage())
            .replaceFirst(" for configuration ", " for the setting ");
    return sentence.endsWith(".") ? sentence : sentence + ".";
  }

  /**
   * Returns the settings that were refused. Empty if the exception was created with only a message.
   */
  public List<GivenSetting> refused() {
    return refused;
  }
}
