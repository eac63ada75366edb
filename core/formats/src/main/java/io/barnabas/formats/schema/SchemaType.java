package io.barnabas.formats.schema;

/** The formats, named as in the registry's API. */
public enum SchemaType {
  AVRO,
  PROTOBUF,
  JSON
}
