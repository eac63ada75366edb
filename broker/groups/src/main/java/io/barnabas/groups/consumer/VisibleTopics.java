package io.barnabas.groups.consumer;

import io.barnabas.groups.state.RegexMatches;
import io.barnabas.metadata.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;

/**
 * Asks an authorizer plug-in in advance about the topics that a heartbeat may add to the group's
 * regular expressions, because the coordinator's thread must not wait for it.
 */
public final class VisibleTopics {
  private VisibleTopics() {}

  /**
   * Returns the test for the heartbeat's command. It refuses the heartbeat if the metadata or the
   * group has changed so that another topic matters, and the member then sends it again.
   *
   * @param matches the result of the search for the member's own expression, if one was needed
   */
  public static Predicate<String> askInAdvance(
      Optional<ConsumerGroup> group,
      Optional<RegexMatches> matches,
      ClusterImage image,
      Predicate<String> isVisible) {
    Map<String, Boolean> verdicts = new HashMap<>();
    Stream.concat(
            matches.stream().flatMap(found -> found.topics().stream()),
            group.stream().flatMap(each -> unseenTopics(each, image)))
        .forEach(topic -> verdicts.computeIfAbsent(topic, isVisible::test));
    return topic ->
        Optional.ofNullable(verdicts.get(topic))
            .orElseThrow(() ->
                new CoordinatorLoadInProgressException("The topics have changed. Try again."));
  }

  /**
   * Returns the topics against which the expressions of the group's members are still to be
   * matched.
   */
  @SuppressWarnings("ReferenceEquality") // An unchanged part of the image is the same object.
  private static Stream<String> unseenTopics(ConsumerGroup group, ClusterImage image) {
    List<String> regexes =
        group.members().values().stream()
            .flatMap(member -> member.metadata().regex().stream())
            .toList();
    if (!group.regexes().keySet().containsAll(regexes)) {
      return image.topicIds().keySet().stream();
    }
    return group.seenImage().stream()
        .map(seen -> seen.image().topicIds())
        .filter(before -> !regexes.isEmpty() && before != image.topicIds())
        .flatMap(
            before -> image.topicIds().keySet().stream().filter(name -> !before.containsKey(name)));
  }
}
