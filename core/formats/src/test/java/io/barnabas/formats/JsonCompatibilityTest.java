package io.barnabas.formats;

import static io.barnabas.formats.Examples.encode;
import static io.barnabas.formats.Examples.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts for changes of JSON Schemas. {@link #expand} defines the tables' abbreviations. */
class JsonCompatibilityTest {
  private static Schema json(String text, Referenced... references) {
    return Examples.parse(SchemaType.JSON, expand(text), references);
  }

  private static String expand(String text) {
    return text.replace("CLOSED", "'additionalProperties':false")
        .replace("BOTH", "{'allOf':[S,{'pattern':'a'},{'pattern':'b'}]}")
        .replace("SEALED", "'unevaluatedProperties':false,V20")
        .replace("V4", "'$schema':'http://json-schema.org/draft-04/schema#'")
        .replace("V20", "'$schema':'https://json-schema.org/draft/2020-12/schema'")
        .replaceAll("KIND\\((\\d+)", "{OBJECT,'required':['kind'],P:{'kind':{'const':$1}")
        .replace(");", "}}")
        .replace("OBJECT", "'type':'object'")
        .replaceAll("\\bA\\b", "{P:{'a':S}}")
        .replaceAll("\\bB\\b", "{P:{'b':S}}")
        .replaceAll("\\bS\\b", "{'type':'string'}")
        .replaceAll("\\bN\\b", "{'type':'number'}")
        .replaceAll("\\bI\\b", "{'type':'integer'}")
        .replace("R:", "'patternProperties':")
        .replace("P:", "'properties':")
        .replace("Q:", "'required':");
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
          {'patternProperties':{'^a':S}} | {P:{'ab':S}}           |
          {P:{'a':{'$ref':'#'},'b':S}} | {P:{'a':{'$ref':'#'},'b':N}} | TYPE_CHANGED #/properties/b
          {'allOf':[{P:{'a':S}},{P:{'b':N}}]} | {P:{'a':S,'b':N}} |
          {P:{'a':S},SEALED}        | {P:{'a':S,'b':N},SEALED}    |
          {P:{'a':S},SEALED} | {SEALED} | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a
          {'allOf':[{P:{'a':S}}],SEALED} | {'allOf':[{P:{'a':S}}],SEALED} |
          {'anyOf':[A,B],SEALED} | {'anyOf':[{},B],SEALED} | EVALUATED_PART_REMOVED #/properties/a
          {'contains':N,'minContains':2,V20} | {'contains':N,'minContains':1,V20} |
          {'contains':N,'maxContains':2,V20} | {'contains':N,'maxContains':3,V20} |
          {'not':{'not':I}}         | {'not':{'not':N}}           |
          {'additionalItems':S}     | {'additionalItems':N}       |
          {'dependencies':{'a':['b']}} | {'dependentRequired':{'a':['b']},V20} |
          {'minimum':1,'exclusiveMinimum':true,V4} | {'exclusiveMinimum':1} |
          {R:{'^a':S},CLOSED} | {R:{'^a':S,'^b':N},CLOSED}        |
          {R:{'^a':S},CLOSED} | {R:{'^a':S,'^ab':N},CLOSED} | TYPE_CHANGED #/patternProperties/^ab
          {'anyOf':[N,BOTH]}        | {'anyOf':[N,BOTH,{'type':'null'}]} |
          {'anyOf':[N,S]}           | {'anyOf':[N,BOTH]}  | PATTERN_ADDED #/pattern
          {'anyOf':[S,N]}           | {'oneOf':[S,N]}             |
          {'anyOf':[N,{'const':1}]} | {'oneOf':[N,{'const':1}]}   | COMBINED_TYPE_CHANGED #
          """)
  void theRulesOfCompatibility(String before, String after, @Nullable String expected) {
    assertThat(problems(json(after), json(before)))
        .isEqualTo(Objects.requireNonNullElse(expected, ""));
  }

  /** Each row has two versions, a value that only the first accepts, and the problem's rule. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'oneOf':[S,I]} | {'oneOf':[S,I,N]} | 1 | COMBINED_TYPE_CHANGED
          {'oneOf':[S,I]} | {'oneOf':[{},I]}  | 1 | COMBINED_TYPE_CHANGED
          A               | {'oneOf':[A,B]}   | {} | COMBINED_TYPE_CHANGED
          {'oneOf':[KIND(1);]} | {'oneOf':[KIND(1);,{Q:['a']}]} | {'kind':1,'a':1} | COMBINED
          {'const':[1]} | {'oneOf':[{'const':[1]},{'minItems':1}]} | [1] | COMBINED_TYPE_CHANGED
          {'not':{OBJECT,P:{'a':S}}} | {'not':A} | 1 | NOT_TYPE_EXTENDED
          {'if':A,'then':false} | {'if':{OBJECT,P:{'a':S}},'else':false} | {'a':1} | CONDITION
          A        | {OBJECT,P:{'a':S}}              | 1  | TYPE_NARROWED
          {P:{}}   | {Q:['a'],P:{'a':{'default':1}}} | {} | REQUIRED_ATTRIBUTE_ADDED
          {Q:['a']} | {Q:['b']}                 | {'a':1} | REQUIRED_ATTRIBUTE_ADDED
          {'contains':N,'minContains':0,V20} | {'contains':N,V20} | [] | MIN_CONTAINS_INCREASED
          {'contains':I,'maxContains':1,V20}|{'contains':N,'maxContains':1,V20}|[1,0.5]|CONTAINS
          {'prefixItems':[S]} | {'prefixItems':[S],V20} | [1] | TYPE_NARROWED
          {'const':1,V4}      | {'const':1}             | 2   | ENUM_ARRAY_NARROWED
          I                   | {'type':'integer',V4}   | 1.0 | TYPE_NARROWED
          {'anyOf':[{P:{'a':{}}},B],SEALED} | {'anyOf':[A,B],SEALED} | {'a':1} | EVALUATED_PART
          """)
  void aChangeThatInvalidatesAValueIsRefused(
      String before, String after, String value, String rule) {
    assertThat(encode(json(before), value)).isNotEmpty();
    assertThatThrownBy(() -> encode(json(after), value)).isInstanceOf(MismatchException.class);
    assertThat(problems(json(after), json(before))).startsWith(rule);
  }

  /** Each row has the alternatives before and after. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          S,I                   | {'type':'null'},S,N
          {'const':1},{'enum':[2,3]} | {'const':1},{'enum':[2,3,4]},{'const':5}
          {'const':'a'}         | {'const':'a'},{'type':'string','minLength':2}
          {'const':'a'}         | {'const':'a'},{'type':'string','pattern':'b'}
          KIND(1);,KIND(2);     | KIND(3);,KIND(1);,KIND(2);
          KIND(1,'a':I);,KIND(2); | KIND(1,'a':N);,KIND(2);
          KIND(1);              | KIND(1);,{P:{'kind':{'const':2}}}
          KIND(1);              | KIND(1);,{P:{'kind':{'not':{'const':1}}}}
          {OBJECT,P:{'a':S},CLOSED} | {OBJECT,P:{'a':S},CLOSED},{Q:['b']}
          {Q:['a']},{Q:['b']}   | {Q:['b']},{Q:['a']},{'type':'null'}
          A,B                   | A,B,{'type':'null'}
          {'type':'number','maximum':0} | {'type':'number','maximum':1},{'exclusiveMinimum':1}
          {'type':'string','pattern':'^a'} | {'type':'string','pattern':'^a'},{'pattern':'^b'}
          {'type':'array','items':S,'minItems':1} | {'type':'array','items':S},{'items':N}
          """)
  void aOneOfMayChangeIfNoOldValueFitsTwoAlternatives(String before, String after) {
    for (String text : List.of("{'oneOf':[%s]}", "{'items':{'oneOf':[%s]},V20}")) {
      assertThat(problems(json(text.formatted(after)), json(text.formatted(before)))).isEmpty();
    }
  }

  @Test
  void aClosedObjectMayBeAddedToAOneOfOfClosedObjects() {
    String text = "{'oneOf':[{P:{'id':S,'a':S},CLOSED},{P:{'id':S,'b':S},CLOSED}%s]}";
    Schema before = json(text.formatted(""));
    assertThat(problems(json(text.formatted(",{P:{'id':S,'c':S},CLOSED}")), before)).isEmpty();
    assertThat(problems(json(text.formatted(",{P:{'a':S,'c':S},CLOSED}")), before))
        .isEqualTo("COMBINED_TYPE_CHANGED #");
  }

  @Test
  void unevaluatedPropertiesLetsAlternativesAndConditionsEvolve() {
    String union = "{'oneOf':[KIND(1,'a':S%s);,KIND(2,'b':S);%s],SEALED}";
    assertThat(
            problems(json(union.formatted(",'c':N", ",KIND(3);")), json(union.formatted("", ""))))
        .isEmpty();
    String conditional = "{P:{'kind':N%s},'if':KIND(1);,'then':{P:{'a':%s}},'else':B,SEALED}";
    Schema before = json(conditional.formatted("", "I"));
    Schema after = json(conditional.formatted(",'c':S", "N"));
    assertThat(problems(after, before)).isEmpty();
    assertThat(problems(before, after)).contains("TYPE_NARROWED #/then/properties/a");
  }

  @Test
  void aConditionMayBeAddedForANewConstant() {
    String text = "{OBJECT,Q:['kind'],P:{'kind':{'enum':[%s]}},'if':KIND(2);,'then':%s}";
    Schema after = json(text.formatted("1,2", "A"));
    assertThat(problems(after, json(text.formatted("1", "{}")))).isEmpty();
    assertThat(problems(after, json(text.formatted("1,2", "{}"))))
        .isEqualTo("PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/then/properties/a");
  }

  @Test
  void aPatternThatCannotBeRunMayMatchAnyName() {
    String text = "{P:{'a':%s},R:{'^(?!x)':%s},CLOSED}";
    assertThat(problems(json(text.formatted("N", "N")), json(text.formatted("I", "I")))).isEmpty();
    assertThat(problems(json(text.formatted("S", "N")), json("{P:{'a':S},CLOSED}")))
        .isEqualTo("TYPE_CHANGED #/properties/a");
    assertThat(problems(json(text.formatted("S", "N")), json("{R:{'^(?!x)':N},CLOSED}")))
        .isNotEmpty();
  }

  @Test
  void aResultThatAssumedAFailedComparisonIsComputedAgain() {
    String text =
        """
        {P:{'first':{'anyOf':[{'$ref':'#/a'}%s]},'second':{'$ref':'#/b'}},
         'a':{P:{'b':{'$ref':'#/b'},'n':%s}},'b':{P:{'a':{'$ref':'#/a'}}}}\
        """;
    assertThat(problems(json(text.formatted(",{}", "N")), json(text.formatted("", "S"))))
        .isEqualTo("TYPE_CHANGED #/properties/second/properties/a/properties/n");
  }

  @Test
  void aReferenceWithoutADraftHasTheDraftOfItsRoot() {
    String text = "{'$ref':'tuple',V20}";
    assertThat(
            problems(
                json(text, new Referenced("tuple", expand("{'prefixItems':[N]}"))),
                json(text, new Referenced("tuple", expand("{'prefixItems':[S]}")))))
        .isEqualTo("TYPE_CHANGED #/items/0");
  }

  @Test
  void aDynamicReferenceLeadsToTheAnchorOfTheRoot() {
    Referenced list =
        new Referenced(
            "list", "{'items':{'$dynamicRef':'#item'},'$defs':{'any':{'$dynamicAnchor':'item'}}}");
    String text = "{'$ref':'list','$defs':{'own':{%s'$dynamicAnchor':'item','type':'%s'}},V20}";
    Schema integers = json(text.formatted("", "integer"), list);
    assertThat(problems(json(text.formatted("", "number"), list), integers)).isEmpty();
    assertThat(problems(json(text.formatted("", "string"), list), integers))
        .isEqualTo("TYPE_CHANGED #/items");
    // With an identifier, the anchor is in a resource that a validator may or may not pass.
    String ambiguous = text.formatted("'$id':'own',", "number");
    assertThat(problems(json(ambiguous, list), integers)).isEqualTo("REFERENCE_AMBIGUOUS #");
    assertThat(problems(json(ambiguous, list), json(ambiguous, list))).isEmpty();
  }

  @Test
  void aStoredSchemaWithAMissingReferenceMayWriteAnythingAndReadNothing() {
    Schema stored =
        Schemas.parseStored(SchemaType.JSON, "{\"items\":{\"$ref\":\"gone\"}}", List.of());
    assertThat(problems(json("{'items':{}}"), stored)).isEmpty();
    assertThat(problems(json("{'items':S}"), stored)).isEqualTo("TYPE_NARROWED #/items");
    assertThat(problems(stored, json("{'items':S}"))).isEqualTo("REFERENCE_UNRESOLVED #/items");
  }

  @Test
  void unchangedSubschemasAreNeverTooComplex() {
    String text =
        "{'title':'%s',P:{'deep':{'$ref':'#/d/0'},'other':%s},'d':{"
            + repeat(1_000, i -> "'%s':{P:{'next':{'$ref':'#/d/%s'}}}".formatted(i, i + 1))
            + ",'1000':%s}}";
    Schema before = json(text.formatted("one", "I", "I"));
    assertThat(problems(json(text.formatted("two", "N", "I")), before)).isEmpty();
    assertThat(problems(json(text.formatted("one", "I", "N")), before))
        .isEqualTo("TOO_COMPLEX the top");
  }

  @Test
  void largeUnionsAndListsOfConditionsMayChangeThroughout() {
    String shared = "{'allOf':[%s],'d':{'id':%s}}";
    IntFunction<String> event = "KIND(%s,'id':{'$ref':'#/d/id'});"::formatted;
    String id = "{P:{'id':{'$ref':'#/d/id'}}}";
    for (String all :
        List.of(
            "{'oneOf':[" + repeat(500, event) + "]}",
            repeat(200, i -> "{'if':KIND(%s);,'then':%s}".formatted(i, id)))) {
      Schema integers = json(shared.formatted(all, "I"));
      Schema numbers = json(shared.formatted(all, "N"));
      assertThat(problems(numbers, integers)).isEmpty();
      assertThat(problems(integers, numbers)).startsWith("TYPE_NARROWED");
    }
  }

  @Test
  void definitionsThatAllReferToEachOtherMayChange() {
    String links = repeat(20, "'p%s':{'oneOf':[{'type':'null'},{'$ref':'#/d/%<s'}]}"::formatted);
    String text =
        "{'$ref':'#/d/0','d':{%s}}"
            .formatted(repeat(20, i -> "'%s':{OBJECT,P:{'v%<s':@,%s}}".formatted(i, links)));
    assertThat(problems(json(text.replace("@", "N")), json(text.replace("@", "I")))).isEmpty();
  }

  @Test
  @Tag("slow")
  void aComparisonEndsAfterALimitedNumberOfSteps() {
    String text = "{'oneOf':[%s]}";
    String alternative = "{OBJECT,Q:['p%s'],P:{'p%<s':%s},CLOSED}";
    Schema integers = json(text.formatted(repeat(1_000, i -> alternative.formatted(i, "I"))));
    Schema numbers = json(text.formatted(repeat(1_000, i -> alternative.formatted(i, "N"))));
    assertThat(problems(numbers, integers)).isEqualTo("TOO_COMPLEX the top");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {"'required':['%s'] | 500000", "'properties':{'%s':{}} | 49000"})
  @Tag("slow")
  void comparingALongNameCountsAsManySteps(String keyword, int length) {
    String cases = repeat(1_000_000_000 / length, i -> "{'minItems':%s}".formatted(i + 1));
    String shared = keyword.formatted("x".repeat(length));
    Schema writer = json("{%s,'anyOf':[%s]}".formatted(shared, cases));
    assertThat(problems(json("{%s,'minItems':1}".formatted(shared)), writer))
        .isEqualTo("TOO_COMPLEX the top");
  }

  private static String repeat(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }
}
