package io.barnabas.admin.declared;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.declared.Declaration.User;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The file is read as people save it, or the error names the line, the key and the cause. */
class DeclarationTest implements Inputs {
  private static final String FILE =
      """
      topics:
        no: {partitions: 10}
        010:
        1e3:
        null:
      users:
        Zoë:
      """;

  @Override
  public String schemaInFile(String path) {
    throw new AdminException("There is no file " + path + ".");
  }

  @Override
  public String passwordInFile(String path) {
    throw new AssertionError("parsing reads no password");
  }

  @Override
  public String variable(String name) {
    throw new AssertionError("parsing reads no password");
  }

  private Declaration parse(String text) {
    return Declaration.parse("f", text.getBytes(UTF_8), this);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void encodingsAndLineEndsMakeNoDifference(String charset) {
    for (String end : List.of("\n", "\r\n", "\r")) {
      byte[] bytes = ("\ufeff" + FILE.replace("\n", end)).getBytes(Charset.forName(charset));
      Declaration file = Declaration.parse("f", bytes, this);
      assertThat(file.topics()).extracting(Topic::name).containsExactly("no", "010", "1e3", "null");
      assertThat(file.topics().getFirst().partitions()).contains(10);
      assertThat(file.users()).extracting(User::principal).containsExactly("User:Zoë");
      assertThat(file.users().getFirst().place().line()).isEqualTo(7);
    }
  }

  @Test
  void anEncodingThatCannotBeToldIsNamedAsTheCause() {
    for (Charset charset : List.of(ISO_8859_1, UTF_16LE)) {
      assertThatThrownBy(() -> Declaration.parse("f", FILE.getBytes(charset), this))
          .hasMessageContaining("Save it as UTF-8");
    }
    assertThatThrownBy(() -> Declaration.parse("f", "topics:".getBytes(UTF_16LE), this))
        .hasMessageContaining("U+0000. Save the file as UTF-8");
  }

  @Test
  void aNoBreakSpaceIsNamedAsAPossibleCauseOfASyntaxError() {
    assertThatThrownBy(() -> parse("version:\u00a01\ntopics:\n"))
        .hasMessageEndingWith("Line 1 has a no-break space.");
  }

  @Test
  void anchorsAndMergesShareSettings() {
    List<Topic> topics =
        parse(
                """
                ---
                topics:
                  a: &x {partitions: 3, replicas: 2, config: {cleanup.policy: [compact, delete]}}
                  b: {partitions: 6, <<: *x}
                ---
                """)
            .topics();
    assertThat(topics.getLast())
        .extracting(Topic::partitions, Topic::replicas, Topic::settings)
        .containsExactly(
            Optional.of(6), Optional.of(2), Map.of("cleanup.policy", "compact,delete"));
  }

  /** A tilde stands for a line break. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          version: 2~novelty: 1                        | f:1: version: This release reads only
          topic:~  a:                                  | f:1: topic: There is no such key
          topics:~  - a                                | f:1: topics: Write a mapping
          topics:~  a:~    partitions:3                | f:2: topics > a: Write a mapping
          topics:~  a:~    partitions: 010             | f:3: topics > a > partitions: Write a whole
          topics:~  a: {replicas: 40000}               | f:2: topics > a > replicas: Write a whole
          topics:~  a: {absent: yes}                   | f:2: topics > a > absent: Write true or
          topics:~  a: {absent: true, replicas: 1}     | f:2: topics > a > absent: What is absent
          topics:~  a b:                               | f:2: topics > a b: Topic name is invalid
          topics:~\ta:                                 | f:2: topics: This is not valid YAML
          topics:~  a: {replicas: 1~  b:               | f:3: topics > a: This is not valid YAML
          topics:~\u00a0 a:                            | f:2: This text begins with U+00A0
          users:~  “a”:                                | f:2: users: This text begins with U+201C
          topics:~---~users:                           | f:3: A second document
          topics: &a {a: *a}                           | f:1: topics > a: No complete anchor
          owns: {topics: a.}~topics: {b: }             | f:2: topics > b: This name begins with none
          owns: {topics: a.}~users: {a.b: }            | f:2: users > a.b: This name begins with
          owns: {users: a}~quotas: {ip: x, limits: }   | f:2: quotas: A file with owns
          users:~  a:~  User:a:                        | f:3: users > User:a: This user is already
          users: {a: }~quotas: {user: a, limits: }     | f:2: quotas: Line 1 already declares
          users: {a: {acls: {allow: raed, topic: t}}}  | f:1: users > a > acls > allow: There is no
          users: {a: {acls: {allow: read}}}            | f:1: users > a > acls: Give exactly one
          users: {a: {acls: {deny: all, cluster: x}}}  | f:1: users > a > acls > cluster: Write
          users: {a: {quotas: {request_percentage: x}}}| f:1: users > a > quotas > request_perc
          version: 1~topics:                           | f:1: The file declares no topic
          owns:~  topics:~  - ~topics: {a: }           | f:3: owns > topics: This item of the list
          owns: {topics: a.}                           | f:1: The file declares no topic
          topics: {a: {config: {retention.ms: 6M}}}    | f:1: topics > a > config > retention.ms
          users: {system:serviceaccount:a:b: }         | f:1: users > system:serviceaccount:a:b: 'sy
          users: {"ann ": }                            | f:1: users > ann : The user name "ann " has
          topics: {a: {readers: ["ann\u00a0"]}}        | f:1: topics > a > readers: The user name
          users: {a: {acls: {deny: all, group: " g"}}} | f:1: users > a > acls > group: The name " g
          quotas: {user: "a ", limits: {x: 1}}         | f:1: quotas: The user name "a " has
          schemas: {"s ": {compatibility: NONE}}       | f:1: schemas > s : The subject "s " has
          schemas:~  s:~    file: s.avsc               | f:3: schemas > s > file: There is no file
          """)
  void aMistakeIsNamedWithItsLineAndKey(String text, String start) {
    assertThatThrownBy(() -> parse(text.replace('~', '\n')))
        .isInstanceOf(AdminException.class)
        .hasMessageStartingWith(start);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"hunter2", "{hunter2}", "{value: hunter2}", "*hunter2", "!hunter2", "\"hunter2"})
  void aPasswordInTheFileIsRefusedAndNotRepeated(String password) {
    assertThatThrownBy(() -> parse("users:\n  ann:\n    password: " + password))
        .hasMessageStartingWith("f:3: users > ann > password: ")
        .hasMessageNotContaining("hunter");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topic: billing., prefixed: true",
        "topic: sho, prefixed: true",
        "topic: '*'",
        "topic: shop-api",
        "group: billing",
        "transactional-id: '*'",
        "user: 'User:root'",
        "cluster: true",
        "delegation-token: shop.a"
      })
  void aFileGrantsNoAccessToWhatItDoesNotOwn(String resource) {
    String file =
        "owns: {topics: shop., users: shop-}\nusers: {shop-etl: {acls: {allow: all, %s}}}";
    assertThatThrownBy(() -> parse(file.formatted(resource)))
        .hasMessageContaining("This resource is not in owns > ");
    for (String own :
        List.of("topic: shop., prefixed: true", "group: shop-a", "user: 'User:shop-b'")) {
      assertThat(parse(file.formatted(own)).grants().acls()).hasSize(1);
    }
  }

  private Declaration combine(List<String> prefixes, String... files) {
    FileSet set = new FileSet(prefixes);
    for (int i = 0; i < files.length; i++) {
      set.add("f" + i, files[i].replace('~', '\n').getBytes(UTF_8), this);
    }
    return set.combine();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topics: {a: }                   | topics: {a: }                      | f0:1 declares this
          users: {a: }                    | users: {User:a: }                  | f0:1 declares this
          quotas: {ip: 10.0.0.1, limits:} | quotas: {ip: 10.0.0.1, limits: }   | f0:1 declares this
          owns: {topics: a}~topics: {a: } | owns: {topics: ab}~topics: {ab: }  | with 'ab' too
          owns: {topics: ab}~topics: {ab:}| owns: {topics: a}~topics: {a: }    | begin with 'ab' too
          owns: {topics: a}~topics: {a: } | topics: {a.b: }                    | f0:1 owns this
          users: {u: {acls: {allow: all, topic: a}}} | owns: {topics: a}~topics: {a: } | f1:1 owns
          """)
  void filesThatOverlapAreRefused(String first, String second, String reason) {
    assertThatThrownBy(() -> combine(List.of(), first, second)).hasMessageContaining(reason);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topics: {billing.a: }",
        "owns: {topics: [shop., billing.]}~topics: {shop.a: }",
        "owns: {topics: shop., groups: ['']}~topics: {shop.a: }",
        "owns: {topics: shop., cluster: true}~topics: {shop.a: }",
        "users: {shop-a: {acls: {allow: alter, cluster: true}}}",
        "users: {root: {acls: [], password: {env: P}}}",
        "users: {root: {absent: true}}"
      })
  void aFileCannotLeaveThePrefixesOfItsPipeline(String file) {
    assertThatThrownBy(() -> combine(List.of("shop"), file)).hasMessageContaining("--owns");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topic: '*'",
        "topic: s, prefixed: true",
        "group: '*'",
        "transactional-id: shop, prefixed: true",
        "user: 'User:s', prefixed: true",
        "user: 'User:', prefixed: true",
        "cluster: true"
      })
  void aFileWithoutOwnsGrantsNoAccessToWhatAnotherOwns(String resource) {
    String shop = "owns: {topics: shop., users: shop-}~topics: {shop.a: }";
    String other = "users: {eve: {acls: {allow: all, %s}}}";
    assertThatThrownBy(() -> combine(List.of(), other.formatted(resource), shop))
        .hasMessageStartingWith("f0:1: users > eve > acls: ")
        .hasMessageContaining("f1:1 owns");
    assertThat(combine(List.of(), other.formatted(resource), "topics: {shop.a: }").topics())
        .hasSize(1);
    for (String free : List.of("topic: s", "topic: shops, prefixed: true")) {
      assertThat(combine(List.of(), other.formatted(free), shop).grants().acls()).hasSize(1);
    }
  }

  @Test
  void aFileWithoutOwnsRemovesNoAclOnWhatAnotherOwns() {
    Grants all =
        combine(List.of(), "users: {eve: }", "owns: {topics: shop.}~topics: {shop.a: }").grants();
    for (String topic : List.of("shop.a", "*", "free")) {
      String file = "users: {eve: {acls: {deny: all, topic: '%s'}}}".formatted(topic);
      var denial = parse(file).grants().acls().keySet().iterator().next();
      assertThat(all.hasListFor(denial)).as(topic).isEqualTo(topic.equals("free"));
    }
  }

  @Test
  void aFileCannotHideDriftByOwningLessThanItsPipeline() {
    Declaration narrow = combine(List.of("shop"), "owns: {topics: shop.a}~topics: {shop.a: }");
    assertThat(narrow.owns().has(Declaration.Section.TOPICS, "shop.b")).isTrue();
  }

  @Test
  void sizeDepthAndAliasesAreBounded() {
    assertThatThrownBy(() -> parse("#".repeat(Declaration.MAX_BYTES + 1)))
        .hasMessageContaining("more than 8 MiB");
    assertThatThrownBy(() -> parse("[".repeat(100_000))).hasMessageContaining("16 levels deep");
    StringBuilder doubling = new StringBuilder("a0: &a0 [x]\n");
    for (int i = 1; i < 64; i++) {
      doubling.append("a%s: &a%s [*a%s, *a%s]\n".formatted(i, i, i - 1, i - 1));
    }
    assertThatThrownBy(() -> parse(doubling.toString())).hasMessageContaining("aliases expanded");
    assertThatThrownBy(() -> parse("- &a " + "x".repeat(1 << 20) + "\n- *a".repeat(20)))
        .hasMessageContaining("aliases expanded");
  }

  @Test
  void anyTextThatIsWrittenIsReadBackUnchanged() {
    List<String> texts =
        List.of(
            "no",
            "010",
            "<<",
            "*",
            "~",
            "",
            " a ",
            "a: b #c",
            "“a”",
            "\u001b[2J",
            "😀",
            "a\n  b\n",
            "a\r\nb",
            "\n\ta \n\n",
            "x".repeat(2_000),
            "\u0085\u2028\ufeff\u00a0");
    for (String text : texts) {
      String yaml = YamlWriter.write(Map.of(text, List.of(Map.of("key", text))));
      Value read = YamlReader.read("f", yaml.getBytes(UTF_8));
      assertThat(read.require(text).items().getFirst().require("key").text()).isEqualTo(text);
    }
  }

  @Test
  void aMissingSpaceAfterAColonGetsAHint() {
    aMistakeIsNamedWithItsLineAndKey(
        "topics:~  a:~    replicas:1~    partitions: 2",
        "f:4: topics: This is not valid YAML: mapping values are not allowed here. Check the");
  }
}
