package io.barnabas.schemas.state;

import java.util.Optional;

/**
 * The stored configs of subjects and contexts.
 *
 * @param texts the config as a JSON object, by subject or context
 * @param aliases the alias targets in those configs, so that validating a produced record needs no
 *     JSON parsing
 */
public record StoredConfigs(TextMap texts, TextMap aliases) {
  static final StoredConfigs NONE = new StoredConfigs(TextMap.EMPTY, TextMap.EMPTY);

  public Optional<String> get(String subject) {
    return texts.get(subject);
  }

  /** Sets a config, or removes it. */
  StoredConfigs with(String subject, Optional<Config> config) {
    return new StoredConfigs(
        texts.with(subject, config.map(each -> each.json().text())),
        aliases.with(subject, config.flatMap(Config::alias)));
  }

  long heapBytes() {
    return texts.heapBytes() + aliases.heapBytes();
  }
}
