package io.barnabas.formats;

import static io.barnabas.formats.Examples.decode;
import static io.barnabas.formats.Examples.encode;
import static io.barnabas.formats.Examples.problems;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {
  private static final List<String> VALUES =
      List.of(
          "null",
          "true",
          "0",
          "1",
          "2",
          "3",
          "1.5",
          "''",
          "'a'",
          "'bb'",
          "[]",
          "[1]",
          "[1,1]",
          "['a',2]",
          "{}",
          "{'a':1}",
          "{'a':'a'}",
          "{'b':null}",
          "{'a':2,'b':'bb'}",
          "{'c':[]}");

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

  @Test
  void aSchemaAndItsReferencesShareOneLimitOfValues() {
    String many = "{'examples':[" + "{},".repeat(60_000) + "{}]}";
    assertThat(json(many).canonical()).hasSameSizeAs(many);
    assertThatThrownBy(() -> json(many, new Referenced("a", many)))
        .hasMessageContaining("more than 100000 values");
  }

  @Test
  void aPairThatCountedOnAFailedOneIsComparedAgain() {
    String text =
        """
        {P:{'first':{'anyOf':[{'$ref':'#/a'}%s]},'second':{'$ref':'#/b'}},
         'a':{P:{'b':{'$ref':'#/b'},'n':%s}},'b':{P:{'a':{'$ref':'#/a'}}}}\
        """;
    assertThat(
            problems(
                json(expand(text.formatted(",{}", "N"))), json(expand(text.formatted("", "S")))))
        .startsWith("TYPE_CHANGED #/properties/");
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
      assertThat(problems(json(text), json(text))).isEmpty();
    }
    String numbers = IntStream.range(0, 5_000).boxed().toList().toString();
    String unique = doubling.replace("':{}}}", "':{'uniqueItems':true}}}");
    assertThatThrownBy(() -> encode(json(unique), numbers)).hasMessageContaining("too many steps");
    assertThat(encode(json("{'uniqueItems':true,'items':{'minimum':0}}"), numbers)).isNotEmpty();
    String choices = "{'allOf':[" + "{'anyOf':[{'minimum':1},{'minimum':2}]},".repeat(40) + "{}]}";
    assertThat(problems(json("{'maximum':1}"), json(choices))).isEqualTo("TOO_COMPLEX the top");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'integer'}        | {'type':['number','null']}  |
          {'type':'number'}         | {'type':'integer'}          | TYPE_NARROWED #
          {'enum':['a',1]}          | {'enum':[1.0,'b','a']}      |
          {'enum':['a','b']}        | {'const':'a'}               | ENUM_ARRAY_NARROWED #
          {'maxLength':2}           | {'maxLength':1}             | MAX_LENGTH_DECREASED #/maxLength
          {'exclusiveMinimum':1}    | {'minimum':1}               |
          {'multipleOf':4}          | {'multipleOf':2}            |
          {}                        | {'pattern':'a'}             | PATTERN_ADDED #/pattern
          {'type':'null'}           | {'oneOf':[S,{'type':'null'}]} |
          {'anyOf':[S,N]}           | {'anyOf':[S]}               | SUM_TYPE_NARROWED #
          {'items':S}               | {'anyOf':[S,{'items':N}]}   | TYPE_CHANGED #/items
          {'items':[S],'additionalItems':false} | {'items':[S,N]} |
          {P:{'a':S},CLOSED}        | {P:{'a':S,'b':N},CLOSED}    |
          {P:{'a':S,'b':N}}         | {P:{'a':S}}                 |
          {P:{}}                    | {P:{'a':{'title':'any'}}}   |
          {P:{}}     | {P:{'b':N}}  | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/b
          {P:{'a':S},CLOSED} | {CLOSED} | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a
          {P:{}}     | {CLOSED}     | ADDITIONAL_PROPERTIES_REMOVED #/additionalProperties
          {P:{}}     | {'required':['a']} | REQUIRED_ATTRIBUTE_ADDED #/properties/a
          {P:{}}     | {'required':['a'],P:{'a':{'default':1}}}   |
          {'patternProperties':{'^a':S}} | {P:{'ab':S}}           |
          {P:{'a':{'$ref':'#'},'b':S}} | {P:{'a':{'$ref':'#'},'b':N}} | TYPE_CHANGED #/properties/b
          {'allOf':[{P:{'a':S}},{P:{'b':N}}]} | {P:{'a':S,'b':N}} |
          {P:{'a':S},SEALED}        | {P:{'a':S,'b':N},SEALED}    |
          {P:{'a':S},SEALED} | {SEALED} | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a
          {'allOf':[{P:{'a':S}}],SEALED} | {'allOf':[{P:{'a':S}}],SEALED} |
          {'allOf':[{P:{'a':S}}],SEALED}|{'allOf':[{}],SEALED}|EVALUATED_PART_REMOVED #/properties/a
          {R:{'^a':S},CLOSED} | {R:{'^a':S,'^b':N},CLOSED}        |
          {R:{'^a':S},CLOSED} | {R:{'^a':S,'^ab':N},CLOSED} | TYPE_CHANGED #/patternProperties/^ab
          {'anyOf':[N,BOTH]}        | {'anyOf':[N,BOTH,{'type':'null'}]} |
          {'anyOf':[N,S]}           | {'anyOf':[N,BOTH]}  | PATTERN_ADDED #/pattern
          {'anyOf':[S,N]}           | {'oneOf':[S,N]}             |
          {'anyOf':[N,{'const':1}]} | {'oneOf':[N,{'const':1}]}   | COMBINED_TYPE_CHANGED #
          """)
  void theRulesOfCompatibility(String before, String after, @Nullable String expected) {
    assertThat(problems(json(expand(after)), json(expand(before))))
        .isEqualTo(Objects.requireNonNullElse(expected, ""));
  }

  private static String expand(String text) {
    return text.replace("CLOSED", "'additionalProperties':false")
        .replace("BOTH", "{'allOf':[S,{'pattern':'a'},{'pattern':'b'}]}")
        .replaceAll("\\bS\\b", "{'type':'string'}")
        .replaceAll("\\bN\\b", "{'type':'number'}")
        .replace(
            "SEALED",
            "'unevaluatedProperties':false,"
                + "'$schema':'https://json-schema.org/draft/2020-12/schema'")
        .replace("R:", "'patternProperties':")
        .replace("P:", "'properties':");
  }

  @Test
  void whatTheValidatorTakesForAWriterItTakesForACompatibleReader() {
    int compatible = 0;
    for (long seed : Seeds.atLeast(500)) {
      SplittableRandom random = new SplittableRandom(seed);
      String shared = keywords(random, 0);
      Schema reader = json("{%s,%s}".formatted(shared, keywords(random, 1)));
      Schema writer = json("{%s,%s}".formatted(shared, keywords(random, 1)));
      String both = "%s reads %s; %s".formatted(reader.canonical(), writer.canonical(), seed);
      assertThat(problems(reader, json(reader.canonical()))).as(both).isEmpty();
      if (problems(reader, writer).isEmpty()) {
        compatible++;
        assertThat(VALUES).as(both).noneMatch(it -> takes(writer, it) && !takes(reader, it));
      }
    }
    assertThat(compatible).isGreaterThan(50);
  }

  private static boolean takes(Schema schema, String value) {
    try {
      return encode(schema, value).length > 0;
    } catch (MismatchException e) {
      return false;
    }
  }

  private static String keywords(SplittableRandom random, int depth) {
    List<String> forms =
        List.of(
            "'type':'integer'",
            "'type':['string','number']",
            "'type':'array'",
            "'type':'object'",
            "'minimum':#",
            "'exclusiveMaximum':#",
            "'minLength':#",
            "'maxItems':#",
            "'const':#",
            "'enum':['a',#]",
            "'uniqueItems':true",
            "'required':['a']",
            "'maxProperties':#",
            "'additionalProperties':false",
            "'additionalProperties':@",
            "'items':@",
            "'items':[@]",
            "'type':'object','properties':{'a':@}",
            "'anyOf':[@,@]",
            "'allOf':[@,@]",
            "'not':@",
            "'contains':@",
            "'if':@,'then':@",
            "'patternProperties':{'a':@}",
            "'patternProperties':{'[ab]':@},'additionalProperties':false",
            "'items':[@],'additionalItems':false");
    String form = forms.get(random.nextInt(depth < 2 ? forms.size() : 14));
    return Pattern.compile("[#@]")
        .matcher(form)
        .replaceAll(hole ->
            hole.group().equals("#")
                ? Integer.toString(random.nextInt(3))
                : "{" + keywords(random, depth + 1) + "}");
  }
}
