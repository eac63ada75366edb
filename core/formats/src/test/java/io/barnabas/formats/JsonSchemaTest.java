package io.barnabas.formats;

import static io.barnabas.formats.Examples.decode;
import static io.barnabas.formats.Examples.encode;
import static io.barnabas.formats.Examples.problems;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaTest {
  private static Schema json(String text, Referenced... references) {
    return Examples.parse(SchemaType.JSON, text, references);
  }

  @Test
  void theFormsKeepNumbersAsTheyAre() {
    Schema schema = json("{ 'type': 'number', 'maximum': 9007199254740993.10 }");
    assertThat(schema.canonical())
        .isEqualTo("{\"type\":\"number\",\"maximum\":9007199254740993.10}");
    assertThat(schema.normalized())
        .isEqualTo("{\"maximum\":9007199254740993.10,\"type\":\"number\"}");
    assertThat(decode(schema, "[ 1e400,\n -0.0 ]".getBytes(UTF_8))).isEqualTo("[1e400,-0.0]");
    assertThatThrownBy(() -> decode(schema, "{} {}".getBytes(UTF_8)))
        .hasMessage("it has more than one JSON value");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type': 'text'}                      | invalid: $.type
          {'required': true}                    | invalid: $.required
          {'type':                              | not JSON near line 1
          []                                    | must be an object
          {'$ref': '#/nothing'}                 | leads to no schema
          {'$ref': 'classpath:draft-07/schema'} | never fetched
          {'$ref': 'http://json-schema.org/draft-03/schema'} | never fetched
          {'multipleOf': 1e-999999999}          | exponent
          """)
  void invalidSchemasAreRefused(String text, String reason) {
    assertThatThrownBy(() -> json(text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void noAddressIsFetched() throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server
          .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .configureBlocking(false);
      String address = "http://127.0.0.1:" + server.socket().getLocalPort() + "/a.json";
      assertThatThrownBy(() -> json("{'$ref':'%s'}".formatted(address)))
          .hasMessageContaining("never fetched");
      String stored = "{'$schema':'@','items':{'$schema':'@','$ref':'@'}}".replace("@", address);
      Schema schema = Schemas.parseStored(SchemaType.JSON, stored.replace('\'', '"'), List.of());
      assertThat(encode(schema, "[1]")).asString(UTF_8).isEqualTo("[1]");
      assertThat(server.accept()).isNull();
    }
  }

  @Test
  void referencesAreFoundByNameAddressPointerAndAnchor() {
    Referenced money =
        new Referenced(
            "money.json",
            "{'type':'number','definitions':{'a b':{'$id':'#code','type':'string'}}}");
    for (String ref :
        List.of(
            "money.json#/definitions/a%20b",
            "./money.json#code", "https://shop.example/money.json#code")) {
      Schema schema =
          json("{'$id':'https://shop.example/a.json','items':{'$ref':'" + ref + "'}}", money);
      assertThat(encode(schema, "[ 'EUR' ]")).asString(UTF_8).isEqualTo("[\"EUR\"]");
      assertThatThrownBy(() -> encode(schema, "[1]"))
          .hasMessage("$[0]: integer found, string expected");
    }
    String text = "{'items':{'$ref':'money.json'}}";
    assertThat(
            problems(
                json(text, new Referenced("money.json", "{'type':'null'}")), json(text, money)))
        .isEqualTo("TYPE_CHANGED #/items");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://json-schema.org/draft-04/schema#",
        "http://json-schema.org/draft-06/schema",
        "http://json-schema.org/draft-07/schema#",
        "https://json-schema.org/draft-07/schema",
        "https://json-schema.org/draft/2019-09/schema",
        "https://json-schema.org/draft/2020-12/schema"
      })
  void aSchemaMayReferToAMetaSchema(String address) {
    String text = "{%s'items':{'$ref':'" + address + "'}}";
    for (String draft : List.of("", "'$schema':'" + address + "',")) {
      Schema schema = json(text.formatted(draft));
      assertThat(encode(schema, "[{'not':{'multipleOf':2,'minLength':1}}]")).isNotEmpty();
      assertThatThrownBy(() -> encode(schema, "[{'not':{'minLength':-1}}]"))
          .hasMessageStartingWith("$[0].not.minLength");
      assertThat(problems(json(text.formatted(draft + "'title':'x',")), schema)).isEmpty();
      assertThat(problems(schema, json("{}"))).startsWith("TYPE_NARROWED #/items");
      assertThat(Schemas.heapBytes(SchemaType.JSON, schema.canonical(), List.of()))
          .isGreaterThan(200_000);
    }
    Referenced own = new Referenced(address.replace("#", ""), "{'type':'null'}");
    assertThat(encode(json(text.formatted(""), own), "[null]")).isNotEmpty();
  }

  @Test
  void aPointerFindsAPartOfAMetaSchema() {
    Schema schema =
        json("{'$ref':'http://json-schema.org/draft-07/schema#/definitions/nonNegativeInteger'}");
    assertThat(problems(schema, json("{'type':'integer','minimum':1}"))).isEmpty();
    assertThat(problems(schema, json("{'type':'integer'}"))).isEqualTo("MINIMUM_ADDED #/minimum");
  }

  @Test
  void theTopLevelFieldsAreThePropertiesOfTheRoot() {
    assertThat(json("{'properties':{'a':{'properties':{'b':{}}},'id':true}}").topLevelFields())
        .containsExactlyInAnyOrder("a", "id");
    assertThat(json("true").topLevelFields()).isEmpty();
  }

  @Test
  void aSchemaAndItsReferencesShareOneLimitOfValues() {
    String many = "{'examples':[" + "{},".repeat(60_000) + "{}]}";
    assertThat(json(many).canonical()).hasSameSizeAs(many);
    assertThatThrownBy(() -> json(many, new Referenced("a", many)))
        .hasMessageContaining("more than 100000 values");
  }

  @Test
  void checkingAValueIsBounded() {
    assertThatThrownBy(() -> encode(json("{'pattern':'^(a+)+$'}"), "'" + "a".repeat(99) + "b'"))
        .hasMessageContaining("does not match");
    for (String pattern : List.of("((a{999}){999}){999}", "(?!a)")) {
      assertThatThrownBy(() -> encode(json("{'pattern':'" + pattern + "'}"), "'a'"))
          .hasMessageContaining("RE2 cannot run");
    }
    String doubling =
        IntStream.range(0, 60)
            .mapToObj(i ->
                "'@':{'allOf':[{'$ref':'#/d/@x'},{'$ref':'#/d/@x'}]},".replace("@", "x".repeat(i)))
            .collect(
                Collectors.joining("", "{'$ref':'#/d/x','d':{", "'" + "x".repeat(60) + "':{}}}"));
    for (String text : List.of(doubling, "{'$ref':'#'}")) {
      assertThatThrownBy(() -> encode(json(text), "1")).hasMessageContaining("too many steps");
      assertThat(problems(json("{'title':'x'," + text.substring(1)), json(text))).isEmpty();
    }
    String numbers = IntStream.range(0, 5_000).boxed().toList().toString();
    String unique = doubling.replace("':{}}}", "':{'uniqueItems':true}}}");
    assertThatThrownBy(() -> encode(json(unique), numbers)).hasMessageContaining("too many steps");
    assertThat(encode(json("{'uniqueItems':true,'items':{'minimum':0}}"), numbers)).isNotEmpty();
  }
}
