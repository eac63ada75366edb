package io.barnabas.groups.state;

import com.google.re2j.Pattern;
import io.barnabas.coordinator.ClientRegex;
import io.barnabas.metadata.ClusterImage;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/**
 * The names of an image's topics that a regular expression matches, found out before a command is
 * decided: with many names it takes a while, for which other groups are not to wait.
 */
public record RegexMatches(String regex, Set<String> topics) {
  /** The name that error messages have for the regular expression of a request. */
  public static final String FIELD = "SubscribedTopicRegex";

  public RegexMatches {
    topics = Set.copyOf(topics);
  }

  /** The matches that a client may know of. */
  public RegexMatches visible(Predicate<String> isVisible) {
    return topics.stream().allMatch(isVisible)
        ? this
        : new RegexMatches(regex, topics.stream().filter(isVisible).collect(Collectors.toSet()));
  }

  /** Compares all topic names. Empty for an invalid expression, whose command is refused. */
  public static Optional<RegexMatches> of(String regex, ClusterImage image) {
    try {
      Pattern pattern = ClientRegex.compile(FIELD, regex);
      Set<String> topics = new TreeSet<>();
      image.topicIds().keySet().stream().filter(pattern::matches).forEach(topics::add);
      return Optional.of(new RegexMatches(regex, topics));
    } catch (InvalidRegularExpression e) {
      return Optional.empty();
    }
  }
}
