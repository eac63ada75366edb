package io.barnabas.formats;

import static io.barnabas.formats.Examples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema.Parser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the next version of an Avro schema may change, and which flaws it may keep. */
class AvroVersionsTest {
  private static Schema stored(String text) {
    return Schemas.parseStored(SchemaType.AVRO, text.replace('\'', '"'), List.of());
  }

  private static Schema next(String text, Schema latest) {
    return Schemas.parse(
        SchemaType.AVRO, text.replace('\'', '"'), List.of(), () -> Optional.of(latest));
  }

  private static String record(String name, String... fields) {
    return "{'type':'record','name':'%s','fields':[%s]}".formatted(name, String.join(",", fields));
  }

  private static String field(String name, String type) {
    return "{'name':'%s','type':%s}".formatted(name, type);
  }

  private static String field(String name, String type, String value) {
    return "{'name':'%s','type':%s,'default':%s}".formatted(name, type, value);
  }

  private static String aliased(String declaration, String alias) {
    return "{'aliases':['%s'],%s".formatted(alias, declaration.substring(1));
  }

  private static String enumeration(String name, String symbols) {
    return "{'type':'enum','name':'%s','symbols':[%s]}".formatted(name, symbols);
  }

  private static String reading(String reader, String writer) {
    return problems(stored(reader), stored(writer));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'string'                                      | null        | false | false
          'boolean'                                     | 'false'     | false | false
          'int'                                         | 'abc'       | false | false
          'int'                                         | 5000000000  | false | false
          {'type':'enum','name':'E','symbols':['A']}    | 'B'         | false | false
          {'type':'array','items':'int'}                | [1,null]    | false | false
          'R'                                           | {}          | false | false
          ['string','null']                             | null        | true  | true
          'double'                                      | 'NaN'       | true  | true
          {'type':'map','values':'long'}                | {'a':1}     | true  | true
          ['R','null']                                  | null        | true  | false
          ['int','double']                              | 1.5         | true  | false
          {'type':'string','logicalType':'uuid'}        | ''          | true  | false
          """)
  void defaults(String type, String value, boolean isValid, boolean isReadable) {
    String text = record("R", field("f", type, value));
    assertThat(reading(text, record("R"))).isEqualTo(isReadable ? "" : "INVALID_DEFAULT_VALUE R.f");
    assertThat(reading(text, record("R", field("f", type)))).as("an unused default").isEmpty();
    if (isValid) {
      assertThatCode(() -> Examples.parse(SchemaType.AVRO, text)).doesNotThrowAnyException();
    } else {
      assertThatThrownBy(() -> Examples.parse(SchemaType.AVRO, text))
          .isInstanceOf(InvalidSchemaException.class)
          .hasMessageStartingWith("The default of R.f does not fit its type");
    }
  }

  @Test
  void aVersionMayRepeatTheFlawsOfTheLatestButAddNone() {
    String flawed = field("order-id", "'string'", "null");
    Schema latest = stored(record("shop-db.orders.Row", flawed));
    String added = field("kind", enumeration("Kind", "'A'"), "'A'");
    assertThat(problems(next(record("shop-db.orders.Row", flawed, added), latest), latest))
        .isEmpty();
    assertThatThrownBy(() -> next(record("shop-eu.orders.Row", flawed), latest))
        .hasMessageContaining("\"shop-eu\" is invalid")
        .hasMessageContaining("validateNewSchemas");
    assertThatThrownBy(() -> next(record("shop-db.orders.Row", field("n", "'int'", "''")), latest))
        .hasMessageStartingWith("The default of shop-db.orders.Row.n");
  }

  @Test
  void aNewSchemaHasValidNamesApartFromThoseOfItsReferences() {
    for (String text :
        List.of(
            record("db.2024_orders.R"),
            record("my-table"),
            record("R", field("a b", "'int'")),
            aliased(record("R"), "a-b"),
            enumeration("E", "'a-b'"),
            enumeration("E", "1"))) {
      assertThatThrownBy(() -> Examples.parse(SchemaType.AVRO, text))
          .as(text)
          .hasMessageContaining("is invalid: Avro allows only");
    }
    Referenced money = new Referenced("a-b.Money", record("a-b.Money", field("c", "'int'", "''")));
    String order = record("a-b.Order", field("total", "'Money'"));
    assertThatCode(() -> Examples.parse(SchemaType.AVRO, order, money)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bytes decimal 9 2     | bytes decimal 9 4           | false
          bytes decimal 9 2     | bytes decimal 8 2           | false
          bytes decimal 9 2     | bytes decimal 12 2          | true
          bytes decimal 9 2     | bytes                       | false
          bytes decimal 9 2     | string                      | false
          bytes                 | bytes decimal 9 2           | false
          long timestamp-millis | long timestamp-micros       | false
          long timestamp-millis | long local-timestamp-millis | false
          int date              | long timestamp-millis       | false
          long timestamp-millis | long                        | true
          int                   | long timestamp-millis       | true
          int                   | int time-millis             | false
          string                | string uuid                 | false
          string uuid           | string                      | true
          """)
  void valuesKeepTheirMeaning(String before, String after, boolean isCompatible) {
    assertThat(
            reading(
                record("R", field("f", "['null'," + logical(after) + "]")),
                record("R", field("f", logical(before)))))
        .isEqualTo(isCompatible ? "" : "LOGICAL_TYPE_MISMATCH R.f");
  }

  @Test
  void aLogicalTypeCannotLeaveAUnion() {
    String date = logical("int date");
    assertThat(reading(date, "[" + date + "]")).isEqualTo("LOGICAL_TYPE_MISMATCH the top");
  }

  private static String logical(String description) {
    List<String> keys = List.of("type", "logicalType", "precision", "scale");
    String[] words = description.split(" ", -1);
    return IntStream.range(0, words.length)
        .mapToObj(i -> "'%s':%s".formatted(keys.get(i), i < 2 ? "'" + words[i] + "'" : words[i]))
        .collect(Collectors.joining(",", "{", "}"));
  }

  @Test
  void aFieldsAliasMustLeaveNoDoubt() {
    String a = field("a", "'int'");
    String renamed = aliased(field("b", "'int'"), "a");
    assertThat(reading(record("R", renamed), record("R", a))).isEmpty();
    assertThat(reading(record("R", a, renamed), record("R", a))).isEqualTo("AMBIGUOUS_ALIAS R.a");
    assertThat(reading(record("R", renamed), record("R", a, field("b", "'int'"))))
        .contains("AMBIGUOUS_ALIAS R");
    assertThat(reading(record("R", a, renamed), record("R", a, renamed))).isEmpty();
  }

  @Test
  void aFieldsAliasInAnotherNamespaceNeedsAnAliasOfTheRecord() {
    String before = record("m.R", field("a", "'int'"));
    String after = record("n.R", aliased(field("b", "'int'", "0"), "a"));
    assertThat(reading(after, before)).isEqualTo("AMBIGUOUS_ALIAS R.b");
    assertThat(reading(aliased(after, "m.R"), before)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'A'     | other.E |
          'A','B' | m.E     |
          'A','B' | other.E | NAME_MISMATCH the top
          """)
  void anEnumInAUnionChangesItsNamespaceOnlyAloneOrWithAnAlias(
      String symbols, String alias, @Nullable String expected) {
    assertThat(
            reading(
                "['null'," + aliased(enumeration("n.E", symbols), alias) + "]",
                "['null'," + enumeration("m.E", "'A'") + "]"))
        .isEqualTo(Objects.requireNonNullElse(expected, ""));
  }

  @Test
  void aliasesFailOnSomeDefaultsOfTheWriter() {
    String inner = record("I", field("a", "'int'"));
    String renamed = record("I", aliased(field("b", "'int'"), "a"));
    assertThat(reading(record("R", field("i", renamed)), record("R", field("i", inner, "{'a':1}"))))
        .isEqualTo("INVALID_DEFAULT_VALUE R.i");
    String children = "{'type':'array','items':'R'}";
    String reader = aliased(record("R"), "Old");
    assertThat(reading(reader, record("R", field("c", children, "[]")))).isEmpty();
    assertThat(reading(reader, record("R", field("c", children, "[{'c':[]}]"))))
        .isEqualTo("INVALID_DEFAULT_VALUE R.c");
  }

  @Test
  void aWrongDefaultInAnEarlierBranchMattersOnceTheUnionChanges() {
    String first = record("A", field("x", "'string'", "null"));
    String union = "[" + first + "," + record("B") + "]";
    String changed = "[" + first + "," + record("B", field("y", "'int'", "0")) + "]";
    String before = record("R", field("u", union));
    assertThat(reading(record("R", field("u", union), field("n", "'int'", "0")), before)).isEmpty();
    assertThat(reading(record("R", field("u", changed)), before))
        .isEqualTo("INVALID_DEFAULT_VALUE A.x");
  }

  @Test
  void aWrongDefaultInAnEarlierBranchDoesNotMatterAfterAFieldThatIsMissing() throws IOException {
    String address =
        field("to", "[" + record("Address", field("city", "'string'")) + ",'null']", "null");
    String events =
        record("Shipped", field("order", "'long'"), address)
            + ","
            + record("SignedIn", field("user", "'long'"));
    String before = "[" + events + "]";
    String after = "[" + events + "," + record("SignedOut") + "]";
    new AvroRoundTrip(new SplittableRandom(0)).check(theirs(after), theirs(before));
    assertThat(reading(after, before)).isEmpty();
    assertThat(reading(after.replace("order", "user"), before.replace("order", "user")))
        .isEqualTo("INVALID_DEFAULT_VALUE Shipped.to");
  }

  private static org.apache.avro.Schema theirs(String text) {
    return new Parser().parse(text.replace('\'', '"'));
  }
}
