package io.barnabas.formats;

import static io.barnabas.formats.Examples.decode;
import static io.barnabas.formats.Examples.decodeHex;
import static io.barnabas.formats.Examples.encode;
import static io.barnabas.formats.Examples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema.Parser;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroTest {
  private static final Referenced ADDRESS =
      new Referenced(
          "a.Address",
          "{'type':'record','name':'a.Address','fields':[{'name':'zip','type':'int'}]}");

  private static Schema avro(String text, Referenced... references) {
    return Examples.parse(SchemaType.AVRO, text, references);
  }

  private static Schema withFields(String fields, Referenced... references) {
    return avro("{'type':'record','name':'R','fields':[" + fields + "]}", references);
  }

  @Test
  void theCanonicalFormDropsWhatIsRedundantAndNamesReferences() {
    assertThat(avro("{'type': 'string'}").canonical()).isEqualTo("\"string\"");
    assertThat(avro("{'symbols':['A'],'name':'a.E','namespace':'b','type':'enum'}").canonical())
        .isEqualTo("{\"type\":\"enum\",\"name\":\"E\",\"namespace\":\"a\",\"symbols\":[\"A\"]}");
    assertThat(withFields("{'name':'home','type':'a.Address'}", ADDRESS).canonical())
        .endsWith("[{\"name\":\"home\",\"type\":\"a.Address\"}]}");
    assertThatThrownBy(() -> withFields("{'name':'home','type':'a.Address'}"))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("a.Address");
  }

  @Test
  void theNormalFormSortsPropertiesAndAliases() {
    Schema one = withFields("{'name':'f','type':'int','b':1,'a':2,'aliases':['y','x'],'doc':'d'}");
    Schema other =
        withFields("{'name':'f','type':'int','a':2,'b':1,'aliases':['x','y'],'doc':'d'}");
    assertThat(one.canonical()).isNotEqualTo(other.canonical());
    assertThat(one.normalized()).isEqualTo(other.normalized()).isEqualTo(other.canonical());
  }

  @Test
  void aGeneratedClassHasTheLookUpFormOfTheSchemaWithReferences() {
    Schema registered = withFields("{'name':'home','type':'a.Address','b':1,'a':2}", ADDRESS);
    Schema generated = withFields("{'name':'home','type':" + ADDRESS.text() + ",'a':2,'b':1}");
    assertThat(registered.normalized()).isNotEqualTo(generated.normalized());
    assertThat(registered.lookUpForm()).isEqualTo(generated.lookUpForm());
    assertThat(avro(registered.resolved()).normalized()).isEqualTo(generated.normalized());
  }

  @Test
  void onlyARecordHasTopLevelFields() {
    assertThat(withFields("{'name':'home','type':'a.Address'}", ADDRESS).topLevelFields())
        .containsExactly("home");
    assertThat(avro("['null','a.Address']", ADDRESS).topLevelFields()).isEmpty();
  }

  @Test
  void referencesMayRepeatADeclarationButNotChangeIt() {
    String node = "{'type':'record','name':'N','fields':[{'name':'n','type':['null','N']}]}";
    String field = "{'name':'first','type':" + node + "}";
    assertThat(withFields(field, new Referenced("N", node)).canonical()).contains("\"type\":\"N\"");
    assertThatThrownBy(() -> withFields(field, new Referenced("N", node.replace("null", "int"))))
        .isInstanceOf(InvalidSchemaException.class);
  }

  /** A union of records in which each has a field with the type of the one before it. */
  private static String chain(int length) {
    return IntStream.range(0, length)
        .mapToObj(i ->
            "{'type':'record','name':'T%s','fields':[{'name':'a','type':'%s'}]}"
                .formatted(i, i == 0 ? "int" : "T" + (i - 1)))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static long bytesAllocatedToParse(String text) {
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();
    var _ = avro(text);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void theWorkOfParsingGrowsNoFasterThanTheSchema() {
    // The first schema also loads the libraries.
    var _ = avro(chain(2));
    long small = bytesAllocatedToParse(chain(200));
    assertThat(bytesAllocatedToParse(chain(2_000))).isLessThan(20 * small);
  }

  @Test
  void aChainThatIsTooDeepToInlineIsRefusedOnlyThen() {
    Schema schema = withFields("{'name':'t','type':'T999'}", new Referenced("T999", chain(1_000)));
    assertThatThrownBy(schema::resolved).isInstanceOf(InvalidSchemaException.class);
    assertThatThrownBy(schema::lookUpForm).isInstanceOf(InvalidSchemaException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'null','float','double' | 0.123456789012        | {"double":0.123456789012}
          'null','float','double' | 0.1                   | {"float":0.1}
          'null','float','double' | 0.1234567890123456789 | {"double":0.12345678901234568}
          'float','int'           | 16777217              | {"int":16777217}
          'double','long'         | '9007199254740993'    | {"long":9007199254740993}
          'float','int'           | 0.123456789012        | {"float":0.12345679}
          'float','double'        | {'float':0.123456789} | {"float":0.12345679}
          """)
  void aNumberTakesTheBranchThatRoundsItLeast(String branches, String json, String expected) {
    Schema schema = avro("[" + branches + "]");
    assertThat(decode(schema, encode(schema, json))).isEqualTo(expected);
  }

  @Test
  void avrosOwnReaderReadsWhatIsEncoded() throws IOException {
    byte[] bytes = encode(avro(Examples.AVRO), Examples.AVRO_VALUE);
    GenericRecord order =
        new GenericDatumReader<GenericRecord>(new Parser().parse(Examples.AVRO))
            .read(null, DecoderFactory.get().binaryDecoder(bytes, null));
    assertThat(order.get("id")).isEqualTo(9007199254740993L);
    assertThat(order.get("note")).hasToString("Grüße");
    assertThat(order.get("at")).isEqualTo(-1L);
    assertThat(order.get("weights")).asString().contains("a=0.1", "b=NaN");
    assertThat(order.get("either")).isEqualTo(1L);
    assertThat(order.get("price"))
        .isEqualTo(ByteBuffer.wrap(new BigInteger("-123456789012345678901250").toByteArray()));
  }

  @Test
  void jsonMayLeaveOutDefaultsAndBranchesAndQuoteNumbers() {
    Schema schema =
        withFields(
            """
            {'name':'a','type':['null','string'],'default':null},
            {'name':'b','type':['long','string']}, {'name':'c','type':'long'},
            {'name':'d','type':'bytes','default':'\\u00ff'}\
            """);
    assertThat(decode(schema, encode(schema, "{'b':'7','c':'9223372036854775807'}")))
        .isEqualTo(
            "{\"a\":null,\"b\":{\"string\":\"7\"},\"c\":9223372036854775807,\"d\":\"/w==\"}");
    assertThat(decode(schema, encode(schema, "{'a':{'string':'x'},'b':7,'c':1}")))
        .startsWith("{\"a\":\"x\",\"b\":{\"long\":7}");
    assertThatThrownBy(() -> encode(schema, "{'b':1,'c':9223372036854775808}"))
        .hasMessage("c must be an integer of 64 bits");
    assertThatThrownBy(() -> encode(schema, "{'b':1}"))
        .hasMessage("c is missing, and has no default");
    assertThatThrownBy(() -> encode(schema, "{'e':1}")).hasMessage("R has no field e");
    assertThatThrownBy(() -> encode(schema, "{'b':1,'c':1e999999999}"))
        .hasMessageContaining("exponent");
  }

  @Test
  void bytesAtTheTopHaveNoLength() {
    assertThat(decodeHex(avro("'bytes'"), "ff00")).isEqualTo("\"/wA=\"");
    assertThat(encode(avro("'bytes'"), "'/wA='")).containsExactly(-1, 0);
  }

  @Test
  void falseLengthsInARecordAreRefusedCheaply() {
    assertThatThrownBy(() -> decodeHex(avro("'string'"), "feffffff0f"))
        .hasMessage("it claims a length of 2147483647 bytes where 0 are left");
    assertThatThrownBy(() -> decodeHex(avro("{'type':'array','items':'null'}"), "feffffffffffff7f"))
        .hasMessage("its JSON would exceed 100000 characters");
    assertThatThrownBy(() -> decodeHex(withFields("{'name':'r','type':'R'}"), ""))
        .hasMessage("it is nested more than 100 levels deep");
    assertThatThrownBy(() -> decodeHex(avro("'int'"), "0202"))
        .hasMessage("it has bytes after its end");
    assertThat(decodeHex(avro("{'type':'array','items':'int'}"), "0304020400")).isEqualTo("[1,2]");
  }

  /** Each level has the one below it twice, so that a naive walk takes 2^30 steps. */
  private static String doubling(String leaf) {
    String type = "{'type':'record','name':'T0','fields':[{'name':'x','default':0,'type':'%s'}]}";
    type = type.formatted(leaf);
    for (int i = 1; i <= 30; i++) {
      type =
          ("{'type':'record','name':'T%s','fields':[{'name':'a','type':%s,'default':{}},"
                  + "{'name':'b','type':'T%s','default':{}}]}")
              .formatted(i, type, i - 1);
    }
    return type;
  }

  @Test
  void typesThatDoubleAtEachLevelAreQuick() {
    Schema schema = avro(doubling("int"));
    assertThat(problems(schema, avro(doubling("long")))).matches("TYPE_MISMATCH T30(\\.a)+\\.x");
    assertThatThrownBy(() -> encode(schema, "{}")).hasMessageContaining("too many steps");
    assertThatThrownBy(() -> decode(schema, new byte[1 << 20])).hasMessageContaining("exceed");
  }

  @Test
  void whatCouldNotBeParsedAgainOrWouldFillTheHeapIsRefused() {
    String chain =
        IntStream.range(0, 40)
            .mapToObj(i ->
                "{'type':'record','name':'T%s','fields':[{'name':'f','type':'T%s'}]},"
                    .formatted(i, i + 1))
            .collect(Collectors.joining());
    assertThatThrownBy(() -> avro("[" + chain + "{'type':'fixed','name':'T40','size':1}]"))
        .hasMessageContaining("100 levels");
    assertThatThrownBy(() ->
            avro(
                "{'type':'fixed','name':'F','size':1,'aliases':['a'"
                    + ",'a'".repeat(10_000)
                    + "]}"))
        .hasMessageContaining("10000 named types and aliases");
  }

  @Test
  void aRefusalNamesTheFieldTheRuleAndTheRemedy() {
    Schema before = withFields("");
    Schema after = withFields("{'name':'email','type':'string'}");
    assertThat(after.problemsReading(before, Direction.BACKWARD))
        .map(Incompatibility::message)
        .containsExactly(
            "READER_FIELD_MISSING_DEFAULT_VALUE at R.email: the earlier version does not write this"
                + " field, and the new version has no default for it. Give the field a default, or"
                + " an alias if it was renamed.");
    assertThat(problems(after, Examples.parse(SchemaType.JSON, "{}")))
        .isEqualTo("SCHEMA_TYPE_CHANGED the top");
  }

  @Test
  void aChangeInAReferenceIsFound() {
    String field = "{'name':'home','type':['null','a.Address']}";
    Referenced changed = new Referenced("a.Address", ADDRESS.text().replace("int", "string"));
    assertThat(problems(withFields(field, changed), withFields(field, ADDRESS)))
        .isEqualTo("TYPE_MISMATCH R.home.zip");
  }

  @Test
  void theVerdictsAreThoseOfAvrosOwnCheck() {
    Map<Boolean, Integer> verdicts = new HashMap<>();
    for (long seed : Seeds.atLeast(600)) {
      String reader = new Types(seed, 2 * seed).type(0, "T").replace('\'', '"');
      String writer = new Types(seed, 2 * seed + 1).type(0, "T").replace('\'', '"');
      boolean fits =
          SchemaCompatibility.checkReaderWriterCompatibility(
                      new Parser().parse(reader), new Parser().parse(writer))
                  .getType()
              == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
      assertThat(problems(avro(reader), avro(writer)).isEmpty())
          .as("%s reads %s; %s", reader, writer, Seeds.replayOptions(seed))
          .isEqualTo(fits);
      verdicts.merge(fits, 1, Integer::sum);
    }
    assertThat(verdicts.values()).hasSize(2).allMatch(count -> count > 100);
  }

  /** Random types. Those of one shape differ only here and there. */
  private record Types(long shape, long variant) {
    private int choose(String place, int count) {
      SplittableRandom own = new SplittableRandom(31L * place.hashCode() + 1_000_003 * variant);
      return own.nextInt(8) == 0
          ? own.nextInt(count)
          : new SplittableRandom(place.hashCode() + 7_000_003 * shape).nextInt(count);
    }

    private String oneOf(String place, String... texts) {
      return texts[choose(place, texts.length)];
    }

    String type(int depth, String name) {
      return switch (choose(name + "u", 4)) {
        case 0 -> "['null'," + single(depth, name) + "]";
        case 1 -> "[" + single(depth, name) + ",'boolean']";
        default -> single(depth, name);
      };
    }

    private String single(int depth, String name) {
      String named =
          oneOf(name + "n", "'name':'@'", "'name':'@2'", "'name':'@3','aliases':['@']")
              .replace("@", name);
      return switch (choose(name, depth < 3 ? 8 : 3)) {
        case 0 ->
            oneOf(name + "p", "'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'");
        case 1 -> "{'type':'fixed',%s,'size':%s}".formatted(named, 1 + choose(name + "s", 2));
        case 2 ->
            "{'type':'enum',%s,'symbols':%s}"
                .formatted(named, oneOf(name + "e", "['A']", "['A','B']", "['A'],'default':'A'"));
        case 3 -> "{'type':'array','items':%s}".formatted(type(depth + 1, name + "i"));
        case 4 -> "{'type':'map','values':%s}".formatted(type(depth + 1, name + "v"));
        default ->
            "{'type':'record',%s,'fields':[{%s,'type':%s}%s]}"
                .formatted(
                    named,
                    oneOf(name + "f", "'name':'a'", "'name':'b'", "'name':'c','aliases':['a']"),
                    type(depth + 1, name + "a"),
                    oneOf(
                        name + "g",
                        "",
                        ",{'name':'z','type':'int'}",
                        ",{'name':'z','type':'long','default':0}"));
      };
    }
  }
}
