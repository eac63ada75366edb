package io.barnabas.formats;

import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;

/** Schemas that use most of their formats, with a value each. */
final class Examples {
  static final String AVRO =
      """
      {"type": "record", "name": "Order", "namespace": "shop", "fields": [
        {"name": "id", "type": "long"},
        {"name": "note", "type": ["null", "string"], "default": null},
        {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
        {"name": "price",
         "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}},
        {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
        {"name": "day", "type": {"type": "int", "logicalType": "date"}},
        {"name": "ref",
         "type": {"type": "fixed", "name": "Ref", "size": 16, "logicalType": "uuid"}},
        {"name": "weights", "type": {"type": "map", "values": "double"}},
        {"name": "either", "type": ["int", "long", "boolean", "float"]},
        {"name": "blob", "type": "bytes", "default": "\\u00ff"},
        {"name": "parts", "type": {"type": "array", "items": "Order"}, "default": []}]}
      """;

  static final String AVRO_VALUE =
      """
      {"id":9007199254740993,"note":"Grüße","state":"PAID","price":-1234567890123456789012.50,\
      "at":"1969-12-31T23:59:59.999999Z","day":"2026-11-21",\
      "ref":"00112233-4455-6677-8899-aabbccddeeff","weights":{"a":0.1,"b":"NaN"},\
      "either":{"long":1},"blob":"/w==","parts":[]}\
      """;

  static final String PROTOBUF =
      """
      // Orders of the shop.
      syntax = "proto3";
      package shop;
      import "google/protobuf/timestamp.proto";
      import "google/protobuf/duration.proto";
      import "google/protobuf/struct.proto";
      import "google/protobuf/wrappers.proto";
      import "confluent/meta.proto";
      option java_package = "com.example.shop";
      enum State { NEW = 0; PAID = 1; reserved 5 to max; }
      message Order {
        reserved 20, 30 to 40; reserved "old";
        uint64 id = 1 [(confluent.field_meta) = {tags: ["a", "b"], doc: "say \\"hi\\""}];
        optional string note = 2 [json_name = "remark"]; /* shown
           to people */
        State state = 3;
        repeated sint32 deltas = 4;
        map<int64, Line> lines = 5;
        google.protobuf.Timestamp placed_at = 6;
        google.protobuf.Duration took = 7;
        google.protobuf.Struct extra = 8;
        google.protobuf.Int64Value count = 9;
        repeated fixed32 codes = 10 [packed = false, deprecated = true];
        oneof payment { string card = 11; bytes token = 12; }
        message Line { double weight = 1; bool gift = 2; }
      }
      service Shop { rpc Watch(Order) returns (stream Order); }
      """;

  static final String PROTOBUF_VALUE =
      """
      {"id":"18446744073709551615","note":"","state":"PAID","deltas":[-1,2147483647],\
      "lines":{"-9007199254740993":{"weight":0.1,"gift":false}},\
      "placed_at":"2026-11-21T13:00:00.000000001Z","took":"-1.5s",\
      "extra":{"a":[null,true,"x",1.5,{}]},"count":"0","codes":[4294967295],"token":"/w=="}\
      """;

  static final String JSON =
      """
      {"$schema": "https://json-schema.org/draft/2020-12/schema", "$id": "urn:shop:order",
       "type": "object", "required": ["id"], "additionalProperties": false,
       "properties": {
         "id": {"type": "integer", "minimum": 1, "multipleOf": 1},
         "code": {"type": ["string", "null"], "pattern": "^[A-Z\\\\u00c4]+$", "maxLength": 8},
         "state": {"enum": ["NEW", "PAID"]},
         "price": {"$ref": "#/$defs/price"},
         "parts": {"type": "array", "items": {"$ref": "#"}, "uniqueItems": true}},
       "patternProperties": {"^x-": {"not": {"type": "null"}}},
       "$defs": {"price": {"oneOf": [{"type": "number"}, {"allOf": [{"type": "string"}]}]}}}
      """;

  static final String JSON_VALUE =
      """
      {"id":9007199254740993,"code":"Ä","price":0.10,"parts":[{"id":2}],"x-a":1}\
      """;

  private Examples() {}

  static String text(SchemaType type) {
    return switch (type) {
      case AVRO -> AVRO;
      case PROTOBUF -> PROTOBUF;
      case JSON -> JSON;
    };
  }

  static String value(SchemaType type) {
    return switch (type) {
      case AVRO -> AVRO_VALUE;
      case PROTOBUF -> PROTOBUF_VALUE;
      case JSON -> JSON_VALUE;
    };
  }

  /** Reads single quotes as double ones. */
  static Schema parse(SchemaType type, String text, Referenced... references) {
    return Schemas.parse(
        type,
        text.replace('\'', '"'),
        Arrays.stream(references)
            .map(it -> new Referenced(it.name(), it.text().replace('\'', '"')))
            .toList());
  }

  static byte[] encode(Schema schema, String json) {
    return schema.encode(json.replace('\'', '"'), Optional.empty());
  }

  static String decode(Schema schema, byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return schema.decode(buffer, buffer, 100_000);
  }

  static String decodeHex(Schema schema, String hex) {
    return decode(schema, HexFormat.of().parseHex(hex));
  }

  /** The rule and the path of each problem. */
  static String problems(Schema reader, Schema writer) {
    return reader.problemsReading(writer, Direction.BACKWARD).stream()
        .map(problem -> problem.rule() + " " + problem.path())
        .collect(Collectors.joining(", "));
  }
}
