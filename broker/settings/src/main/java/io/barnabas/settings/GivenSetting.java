package io.barnabas.settings;

/**
 * How the node treats one setting that an operator has given.
 *
 * @param name the name as the operator wrote it
 * @param sentence a remark for the operator; empty for most settings that are in use
 */
public record GivenSetting(String name, Use use, String sentence) {
  /** Classifies a given setting by its effect on the node. */
  public enum Use {
    /** The setting takes effect. */
    IN_USE,
    /** The setting is an alias of another setting, and takes effect as that one. */
    OTHER_NAME,
    /** Barnabas does not know the name, and passes the setting to the node's plug-ins. */
    FOR_PLUGINS,
    /** The setting only tunes Apache Kafka, and has no effect in Barnabas. */
    WITHOUT_EFFECT,
    /** The setting belongs to an old release or an extension, or asks for the default behaviour. */
    LEFT_OVER,
    /** No setting has this name. The node starts with a warning, as Apache Kafka starts. */
    UNKNOWN,
    /** The setting asks for a feature that Barnabas lacks. The node does not start. */
    NOT_HERE,
    /** The value is invalid. The node does not start. */
    WRONG;

    /** Whether a node starts although the setting is given. */
    public boolean starts() {
      return this != NOT_HERE && this != WRONG;
    }
  }

  /** The reason why the node does not start, as a sentence that names the setting. */
  public String refusal() {
    return use == Use.NOT_HERE ? name + ": " + sentence : sentence;
  }
}
