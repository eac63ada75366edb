package io.barnabas.settings;

/**
 * The verdict on one setting that an operator gave.
 *
 * @param name as it was written
 * @param sentence a remark for the operator; empty for most settings that are in use
 */
public record GivenSetting(String name, Use use, String sentence) {
  /** The groups into which settings fall. */
  public enum Use {
    /** The setting takes effect. */
    IN_USE,
    /** The setting is another name for one that takes effect. */
    OTHER_NAME,
    /** The setting tunes Apache Kafka, and changes nothing here. */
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
