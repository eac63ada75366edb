package io.barnabas.metadata.settings;

/** A topic-level setting as it is in effect. */
public record TopicSetting(String name, String value, Source source) {
  /** The source of a setting's value, the strongest first. */
  public enum Source {
    /** The topic's own. */
    TOPIC,
    /** The node's or the cluster's value for all topics. */
    NODE,
    /** The setting's built-in default. */
    DEFAULT
  }
}
