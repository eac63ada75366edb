package io.barnabas.schemas.state;

import java.util.Optional;

/**
 * The configs of subjects and contexts.
 *
 * @param texts a JSON object for each that has a config
 * @param aliases from those texts, so that the check of a produced record parses no JSON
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
