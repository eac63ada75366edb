package io.barnabas.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListedTopicTest {
  private final List<String> mistakes = new ArrayList<>();

  private static ListedTopic topic(String name, int partitions, Map<String, String> settings) {
    return new ListedTopic(name, Optional.of(partitions), Optional.of((short) 3), settings);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a:1:3:compact,delete,deleted:2:3:compact,c:4:3",
        "\"a:1:3:compact,delete, deleted:2:3:compact, c:4:3:,\"",
        "a:1:3:compact,delete\r\ndeleted:2:3:compact\n  c:4:3\n"
      })
  void theFormsOfComposeFilesAreRead(String list) {
    assertThat(ListedTopic.parseAll(list, mistakes::add))
        .containsExactly(
            topic("a", 1, Map.of("cleanup.policy", "compact,delete")),
            topic("deleted", 2, Map.of("cleanup.policy", "compact")),
            topic("c", 4, Map.of()));
    assertThat(mistakes).isEmpty();
  }

  @Test
  void anEntryWithAMistakeIsNamedAndTheOthersCount() {
    assertThat(ListedTopic.parseAll("a:one:1,b", mistakes::add))
        .containsExactly(new ListedTopic("b", Optional.empty(), Optional.empty(), Map.of()));
    assertThat(mistakes).singleElement().asString().contains("'a:one:1'");
  }
}
