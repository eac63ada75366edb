package io.barnabas.metadata.settings;

/** The effective value of a topic setting, and where that value comes from. */
public record TopicSetting(String name, String value, Source source) {
  /** Where a topic setting's value comes from, in the order of precedence. */
  public enum Source {
    /** The value is set on the topic itself. */
    TOPIC,
    /** The value is inherited from the node's or the cluster's setting for all topics. */
    NODE,
    /** The value is the setting's built-in default. */
    DEFAULT
  }
}
