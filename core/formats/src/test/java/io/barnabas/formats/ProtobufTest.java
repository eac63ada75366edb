package io.barnabas.formats;

import static io.barnabas.formats.Examples.decode;
import static io.barnabas.formats.Examples.decodeHex;
import static io.barnabas.formats.Examples.encode;
import static io.barnabas.formats.Examples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.StructProto;
import com.google.protobuf.TypeProto;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufTest {
  private static Schema proto(String text, Referenced... references) {
    return Examples.parse(SchemaType.PROTOBUF, text, references);
  }

  private static Schema proto3(String declarations, Referenced... references) {
    return proto("syntax = 'proto3'; " + declarations, references);
  }

  private static String base64(FileDescriptorProto file) {
    return Base64.getEncoder().encodeToString(file.toByteArray());
  }

  private static FileDescriptorProto descriptor(Schema schema) throws IOException {
    return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serialized()));
  }

  @Test
  void theCanonicalFormHasOneLayoutAndNoComments() {
    Schema schema =
        proto3(
            """
            package p; enum E { A = 0; } // first
            message M { oneof o { E e = 3; } map<string, M> m = 2; reserved 9;
              string s = 1 [(mine).x = 'a//b']; }\
            """);
    assertThat(schema.canonical())
        .isEqualTo(
            """
            syntax = "proto3";
            package p;

            message M {
              reserved 9;

              map<string, M> m = 2;
              string s = 1 [(mine).x = "a//b"];

              oneof o {
                E e = 3;
              }
            }
            enum E {
              A = 0;
            }
            """);
    assertThat(schema.normalized())
        .contains("string s = 1 [(mine).x = \"a//b\"];\n  map<string, .p.M> m = 2;", ".p.E e = 3;");
  }

  @Test
  void aTextAndItsDescriptorAreOneSchema() {
    Schema text = Schemas.parse(SchemaType.PROTOBUF, Examples.PROTOBUF, List.of());
    Schema descriptor = proto(text.serialized());
    assertThat(descriptor.normalized()).isEqualTo(text.normalized());
    assertThat(descriptor.serialized()).isEqualTo(text.serialized());
    assertThat(descriptor.canonical())
        .contains(
            "(confluent.field_meta) = {", "doc: \"say \\\"hi\\\"\"", "map<int64, .shop.Order");
  }

  @Test
  void customOptionsKeepTheirValues() {
    Schema text =
        proto3(
            """
            import 'google/protobuf/descriptor.proto';
            message R { uint64 big = 1; bytes raw = 2; string s = 3; float f = 4; }
            extend google.protobuf.MessageOptions { R r = 50000; }
            message M {
              option (r).big = 18446744073709551615; option (r).raw = '\\xff';
              option (r) = { s: 'é \\303\\251 \\u00e9', f: -inf };
            }\
            """);
    assertThat(proto(text.serialized()).canonical())
        .containsIgnoringWhitespaces(
            "option (r) = { big: 18446744073709551615,",
            "raw: \"\\377\", s: \"é é é\", f: -inf };");
  }

  @Test
  void theDescriptorsOfProtobufsCompilerSurviveAsText() throws IOException {
    for (FileDescriptor file :
        List.of(ApiProto.getDescriptor(), StructProto.getDescriptor(), TypeProto.getDescriptor())) {
      FileDescriptorProto.Builder expected = file.toProto().toBuilder().setName("default");
      expected.getMessageTypeBuilderList().forEach(ProtobufTest::addJsonNames);
      String text = proto(base64(file.toProto())).canonical();
      assertThat(descriptor(proto(text))).isEqualTo(expected.build());
    }
  }

  private static void addJsonNames(DescriptorProto.Builder message) {
    for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
      field.setJsonName(
          Pattern.compile("_(.)")
              .matcher(field.getName())
              .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT)));
    }
    message.getNestedTypeBuilderList().forEach(ProtobufTest::addJsonNames);
  }

  @Test
  void nestedMessagesKeepTheirIndexesBehindAMap() throws IOException {
    FileDescriptorProto.Builder file =
        descriptor(proto3("message M { map<int32, int32> m = 1; message N { int32 n = 1; } }"))
            .toBuilder();
    DescriptorProto.Builder outer = file.getMessageTypeBuilder(0);
    outer.addNestedType(outer.getNestedType(0)).removeNestedType(0);
    Schema stored = proto(proto(base64(file.build())).canonical());
    assertThat(decodeHex(stored, "040002" + "0807")).isEqualTo("{\"n\":7}");
    assertThat(decodeHex(stored, "040000" + "0807")).isEqualTo("{\"n\":7}");
    assertThat(decode(stored, encode(stored, "{'m':{'1':2}}"))).isEqualTo("{\"m\":{\"1\":2}}");
    assertThat(stored.encode("{}", Optional.of("M.N"))).containsExactly(4, 0, 2);
  }

  @Test
  void formsWhoseIndexesNameOtherMessagesAreOtherSchemas() throws IOException {
    for (String second : List.of("", "message B {}")) {
      Schema text = proto3("message M { map<bool, bool> m = 1; message A {} " + second + "}");
      FileDescriptorProto.Builder file = descriptor(text).toBuilder();
      DescriptorProto.Builder outer = file.getMessageTypeBuilder(0);
      int last = outer.getNestedTypeCount() - 1;
      outer.addNestedType(0, outer.getNestedType(last)).removeNestedType(last + 1);
      assertThat(proto(base64(file.build())).normalized().equals(text.normalized()))
          .isEqualTo(second.isEmpty());
      assertThat(proto(base64(file.build())).lookUpForm()).isEqualTo(text.lookUpForm());
      assertThat(decodeHex(text, "040002")).isEqualTo("{}");
    }
  }

  @Test
  void theTopLevelFieldsAreThoseOfAllOutermostMessages() {
    Schema schema =
        proto3("message M { oneof o { M a = 1; } message N { M n = 1; } } message O { M b = 1; }");
    assertThat(schema.topLevelFields()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void integersThatBeginWithZeroAreOctal() {
    Schema schema =
        proto(
            """
            message M010 { reserved 020 to 030; enum E { A = 00; B = -011; C = 0x010; }
              optional double a = 010 [default = 1.010e-010];
              optional string b_010 = 10 [default = '010']; }\
            """);
    assertThat(schema.canonical())
        .contains("M010", "reserved 16 to 24;", "A = 0;", "B = -9;", "C = 16;")
        .contains("a = 8 [default = 1.010e-010];", "b_010 = 10 [default = \"010\"];");
  }

  @Test
  void aRecordWithoutAMessageIndexIsReadIfOnlyOneTypeCanBeMeant() {
    String order = "message Order { int32 id = 1; map<bool, Line> lines = 2; Order next = 3; }";
    Schema schema = proto3("message Line {} " + order);
    assertThat(decodeHex(schema, "0807")).isEqualTo("{\"id\":7,\"lines\":{}}");
    assertThat(decodeHex(schema, "")).isEqualTo("{\"id\":0,\"lines\":{}}");
    assertThatThrownBy(() -> decodeHex(schema, "0204" + "0807"))
        .hasMessage("it names a message type that the schema does not have");
    assertThatThrownBy(() -> decodeHex(proto3("message Line {} message Other {} " + order), "0807"))
        .hasMessage("it does not name its message type");
  }

  @Test
  void whatGeneratedCodeCouldNotReadIsNotEncoded() {
    Schema schema =
        proto(
            """
            import 'google/protobuf/timestamp.proto'; import 'google/protobuf/duration.proto';
            message M { enum E { A = 1; } optional E e = 1;
              optional google.protobuf.Timestamp t = 2; optional google.protobuf.Duration d = 3; }\
            """);
    for (String json :
        List.of("{'e':2}", "{'t':'0000-01-01T00:00:00Z'}", "{'d':'315576000001s'}")) {
      assertThatThrownBy(() -> encode(schema, json)).hasMessageContaining(" must be ");
    }
  }

  @Test
  void importsAreBuiltInOrReferenced() {
    String imports =
        Stream.of(
                "calendar_period color date datetime dayofweek decimal expr fraction interval",
                "latlng localized_text money month phone_number postal_address quaternion"
                    + " timeofday")
            .flatMap(line -> Arrays.stream(line.split(" ")))
            .map(name -> "import 'google/type/" + name + ".proto';")
            .collect(Collectors.joining());
    Schema schema =
        proto3(
            imports
                + """
                import 'confluent/types/decimal.proto'; import 'confluent/type/variant.proto';
                import 'a.proto';
                message M { google.type.Money m = 1; confluent.type.Decimal d = 2; A a = 3; }\
                """,
            new Referenced("a.proto", proto3("message A { bool b = 1; }").serialized()));
    assertThat(decode(schema, encode(schema, "{'m':{'currencyCode':'EUR'},'a':{}}")))
        .isEqualTo(
            "{\"m\":{\"currency_code\":\"EUR\",\"units\":\"0\",\"nanos\":0},\"a\":{\"b\":false}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          import 'b.proto';                            | imports b.proto: register that file
          import 'self.proto';                         | self.proto imports itself
          message M { optional N n = 1; }              | "N" is not defined
          message M { optional int32 a = 1; optional int32 b = 1; } | already been used
          message M { optional int32 a = 536870912; }  | must be from 1 to 536870911
          message M { optional group G = 1 {} }        | has a group
          message M { map<float, int32> m = 1; }       | keys of the map m
          message M { /* }                             | comment that does not end
          message M {                                  | unexpected end of file
          AAAA                                         | nor a file descriptor
          // nothing                                   | is empty
          """)
  void invalidSchemasAreRefused(String text, String reason) {
    assertThatThrownBy(() -> proto(text, new Referenced("self.proto", "import 'self.proto';")))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void hugeSchemasAreRefusedOrQuick() {
    assertThatThrownBy(() -> proto("message M {".repeat(50_000))).hasMessageContaining("32 levels");
    assertThatThrownBy(() -> proto("message M {}".repeat(50_000))).hasMessageContaining("blocks");
    assertThatThrownBy(() -> proto("package " + "a.".repeat(400_000) + "a;"))
        .hasMessageContaining("512 characters");
    String fields = "optional bool b = 1;".repeat(5_000);
    assertThatThrownBy(() -> proto("message " + "M".repeat(400) + "{" + fields + "}"))
        .hasMessageContaining("names are long");
    assertThat(proto("//\n".repeat(300_000) + "message M {}").canonical())
        .isEqualTo("message M {\n}\n");
  }

  @Test
  void theBytesAreThoseOfProtobufsOwnLibrary() {
    FieldDescriptorProto field =
        FieldDescriptorProto.newBuilder()
            .setName("ä")
            .setNumber(-1)
            .setType(FieldDescriptorProto.Type.TYPE_BOOL)
            .setProto3Optional(false)
            .build();
    Schema schema =
        proto3(
            """
            import 'google/protobuf/descriptor.proto';
            message M { google.protobuf.FieldDescriptorProto f = 1; int32 zero = 2; }\
            """);
    byte[] bytes =
        encode(
            schema,
            "{'zero':0,'f':{'proto3Optional':false,'type':'TYPE_BOOL','number':-1,'name':'ä'}}");
    assertThat(bytes).startsWith(0, 10, field.getSerializedSize()).endsWith(field.toByteArray());
    assertThat(bytes).hasSize(3 + field.getSerializedSize());
  }

  @Test
  void fieldsMayComeTwiceUnpackedOrUnknown() {
    Schema schema =
        proto3(
            "message M { repeated int32 r = 1; M m = 2; oneof o { int32 a = 3; int32 b = 4; } }");
    assertThat(decodeHex(schema, "00" + "0801" + "0a020203" + "1801" + "2002" + "4807"))
        .isEqualTo("{\"r\":[1,2,3],\"b\":2,\"9\":[\"7\"]}");
    assertThat(decodeHex(schema, "00" + "12020801" + "12021805"))
        .isEqualTo("{\"r\":[],\"m\":{\"r\":[1],\"a\":5}}");
    assertThatThrownBy(() -> decodeHex(schema, "00" + "12ffffffff07"))
        .hasMessageContaining("malformed");
    assertThatThrownBy(() -> decodeHex(schema, "00" + "1001"))
        .hasMessage("it has another type for M.m");
    assertThatThrownBy(() -> decodeHex(schema, "0202")).hasMessageContaining("message type");
    assertThatThrownBy(() -> decodeHex(schema, "00" + "0800".repeat(20_000)))
        .hasMessage("it has more than 12500 values");
    assertThatThrownBy(() -> encode(schema, "{'a':1,'b':2}")).hasMessage("M.o is set twice");
    assertThatThrownBy(() -> encode(schema, "{'m':{'r':[1.5]}}"))
        .hasMessage("m.r.0 must be an integer of 32 bits");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ? int32 a = 1;                | ? uint64 b = 1; ? string c = 2; |
          ? string a = 1; ? bool b = 2; | repeated bytes a = 1;           |
          ? int32 a = 1;                | ? E a = 1; enum E { X = 0; }    |
          map<int32, int32> a = 1;      | map<int64, bool> b = 1;         |
          ? int32 a = 1;                | oneof o { int32 a = 1; int32 b = 2; } |
          oneof o { int32 a = 1; int32 b = 2; } | oneof p { int32 a = 1; int32 b = 2; } |
          oneof o { M a = 1; M b = 2; } | oneof o { M a = 1; } ? M b = 2;           |
          oneof o { M a = 1; M b = 2; } | oneof o { M a = 1; } oneof p { M b = 2; } |
          oneof o { M a = 1; M b = 2; } | ? M c = 3;                                |
          oneof o { M a = 1; M b = 2; } | oneof p { M a = 1; } | ONEOF_FIELD_REMOVED M.b
          oneof o { M a = 1; M b = 2; } | ? M a = 1;           | ONEOF_FIELD_REMOVED M.b
          oneof o { M a = 1; }          | oneof o { M b = 2; } | ONEOF_FIELD_REMOVED M.a
          ? int32 a = 1;           | ? sint32 a = 1;           | FIELD_SCALAR_KIND_CHANGED M.a
          map<int32, int32> a = 1; | map<int32, string> a = 1; | FIELD_SCALAR_KIND_CHANGED M.a.value
          ? string a = 1;          | ? M a = 1;                | FIELD_KIND_CHANGED M.a
          ? M a = 1;               | ? N a = 1; message N {}   | FIELD_NAMED_TYPE_CHANGED M.a
          repeated int32 a = 1;    | ? int32 a = 1;            | FIELD_NUMERIC_LABEL_CHANGED M.a
          ? int32 a = 1;           | required int32 b = 2;     | REQUIRED_FIELD_ADDED M.b
          required int32 a = 1;    | ? int32 b = 2;            | REQUIRED_FIELD_REMOVED M.a
          message N {}             | ? int32 a = 1;            | MESSAGE_REMOVED M.N
          oneof o { bool a = 1; bool b = 2; } | oneof o { bool a = 1; } | ONEOF_FIELD_REMOVED M.b
          ? M a = 1; ? M b = 2; | oneof o { M a = 1; M b = 2; } | MULTIPLE_FIELDS_MOVED_TO_ONEOF M.o
          ? M a=1; oneof o {M b=2;} | oneof o {M a=1; M b=2;} | FIELD_MOVED_TO_EXISTING_ONEOF M.o
          """)
  void theRulesOfCompatibility(String before, String after, @Nullable String expected) {
    Schema writer = proto("message M { " + before.replace("?", "optional") + " }");
    Schema reader = proto("message M { " + after.replace("?", "optional") + " }");
    assertThat(problems(reader, writer)).isEqualTo(Objects.requireNonNullElse(expected, ""));
  }

  @Test
  void thePackageAndImportsAreComparedToo() {
    assertThat(problems(proto3("package a;"), proto3("package b;")))
        .isEqualTo("PACKAGE_CHANGED the top");
    String text = "import 'a.proto'; message M { A a = 1; }";
    assertThat(
            problems(
                proto3(text, new Referenced("a.proto", "message A { optional bool b = 1; }")),
                proto3(text, new Referenced("a.proto", "message A { optional float b = 1; }"))))
        .isEqualTo("FIELD_SCALAR_KIND_CHANGED A.b");
  }

  @Test
  void anImportedMessageMayMoveToAnotherPackageWithItsFields() {
    Referenced[] files = {
      new Referenced("p.proto", "package p; message A { optional bool b = 1; }"),
      new Referenced("q.proto", "package q; message A { optional bool b = 1; }"),
      new Referenced("r.proto", "package r; message A { optional float b = 1; }")
    };
    String text =
        "import 'p.proto'; import 'q.proto'; import 'r.proto'; message M { %s x = 1; %s y = 2; }";
    Schema before = proto3(text.formatted("p.A", "p.A"), files);
    assertThat(problems(proto3(text.formatted("q.A", "p.A"), files), before)).isEmpty();
    assertThat(problems(proto3(text.formatted("q.A", "r.A"), files), before))
        .isEqualTo("FIELD_SCALAR_KIND_CHANGED r.A.b");
  }
}
