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
 * The topic names that a subscription's regular expression matches. They are found before the
 * heartbeat reaches the coordinator, so that a long search does not delay other groups.
 */
public record RegexMatches(String regex, Set<String> topics) {
  /** The name that error messages have for the regular expression of a request. */
  public static final String FIELD = "SubscribedTopicRegex";

  public RegexMatches {
    topics = Set.copyOf(topics);
  }

  /** Returns the matches restricted to the topics that the client may describe. */
  public RegexMatches visible(Predicate<String> isVisible) {
    return topics.stream().allMatch(isVisible)
        ? this
        : new RegexMatches(regex, topics.stream().filter(isVisible).collect(Collectors.toSet()));
  }

  /**
   * Matches the regular expression against all topic names in the image. The result is empty if the
   * expression is invalid.
   */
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
