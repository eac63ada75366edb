package io.barnabas.cli.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of {@code KAFKA_CREATE_TOPICS}, as in the image wurstmeister/kafka: {@code
 * name:partitions:replicas:cleanup.policy}. An omitted number is the cluster's default.
 */
record ListedTopic(
    String name,
    Optional<Integer> partitions,
    Optional<Short> replicas,
    Map<String, String> settings) {

  /** White space, or a comma that does not join two cleanup policies. */
  private static final Pattern SEPARATOR =
      Pattern.compile("\\s+|(?<!:compact|:delete),|,(?!(compact|delete)(?![^\\s,]))");

  private static final Pattern ENTRY =
      Pattern.compile("([^:]+)(?::([0-9]{1,9})?(?::([0-9]{1,4})?(?::([^:]+)?)?)?)?");

  /**
   * Parses a list.
   *
   * @param mistakes receives a sentence for each entry that is left out
   */
  static List<ListedTopic> parseAll(String list, Consumer<String> mistakes) {
    List<ListedTopic> topics = new ArrayList<>();
    // In a compose file's list of variables, quotes around a value become part of it.
    for (String entry : SEPARATOR.split(list.replaceAll("[\"']", ""), -1)) {
      Matcher parts = ENTRY.matcher(entry);
      if (parts.matches()) {
        topics.add(
            new ListedTopic(
                parts.group(1),
                Optional.ofNullable(parts.group(2)).map(Integer::valueOf),
                Optional.ofNullable(parts.group(3)).map(Short::valueOf),
                parts.group(4) == null ? Map.of() : Map.of("cleanup.policy", parts.group(4))));
      } else if (!entry.isEmpty()) {
        mistakes.accept(
            "No topic is created for '%s'. Write it as in orders:6:3 or prices:1:3:compact."
                .formatted(entry));
      }
    }
    return topics;
  }
}
