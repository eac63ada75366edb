package io.barnabas.admin.schemas;

import java.util.Locale;

/** The parts of a record that can have a schema. */
public enum RecordPart {
  KEY,
  VALUE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the name of the record header in which newer serializers can put the schema ID, instead
   * of in the first bytes.
   */
  String schemaIdHeaderName() {
    return "__" + this + "_schema_id";
  }

  /** The subject that serializers use by default. */
  String subjectOf(String topic) {
    return topic + "-" + this;
  }
}
