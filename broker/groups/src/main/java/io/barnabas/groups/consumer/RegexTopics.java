package io.barnabas.groups.consumer;

import com.google.re2j.Pattern;
import io.barnabas.coordinator.ClientRegex;
import io.barnabas.groups.consumer.ConsumerGroup.ResolvedRegex;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.RegexMatches;
import io.barnabas.metadata.ClusterImage;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the topics that the regular expressions of a consumer group's members match. An
 * expression that is new to this coordinator is matched against all topic names, and later only
 * against new names. An expression loaded from the log keeps its stored matches until a member's
 * heartbeat triggers a search. Matches are stored when they change, or after the refresh interval.
 */
final class RegexTopics {
  private static final Logger LOG = LoggerFactory.getLogger(RegexTopics.class);

  private final ConsumerLimits limits;

  RegexTopics(ConsumerLimits limits) {
    this.limits = limits;
  }

  /** Deletes the group's regular expressions that no member subscribes with any more. */
  static ConsumerGroup forgetUnused(GroupStep step, ConsumerGroup before) {
    ConsumerGroup group = before;
    for (String regex : new TreeSet<>(before.regexes().keySet())) {
      if (!before.hasMemberWithRegex(regex)) {
        group = group.withRegexes(group.regexes().minus(regex));
        group = step.write(group, ConsumerRecords.regexTombstone(group.id(), regex));
      }
    }
    return group;
  }

  /**
   * Updates and stores the topics that each of the group's regular expressions matches, and deletes
   * unused expressions.
   */
  ConsumerGroup resolve(
      GroupStep step, ConsumerGroup before, ConsumerMembership.MetadataView seen) {
    ClusterImage image = seen.image();
    ConsumerGroup group = forgetUnused(step, before);
    Set<String> used = new TreeSet<>();
    before.members().values().forEach(member -> member.metadata().regex().ifPresent(used::add));
    for (String regex : used) {
      ResolvedRegex known = group.regexes().get(regex);
      boolean isRefreshed =
          known != null && isRefreshDue(step, known) && precomputedMatches(regex, seen).isPresent();
      boolean isCompared = before.isRegexResolved(regex, image) && !isRefreshed;
      if (known == null || !isCompared || known.version() != image.version()) {
        Set<String> topics =
            known == null || !isCompared
                ? matching(group, regex, seen)
                : matching(group, regex, before.seenImage().orElseThrow().image(), seen);
        ResolvedRegex resolved = new ResolvedRegex(topics, image.version(), step.nowMs());
        if (known == null
            || !known.topics().equals(resolved.topics())
            || isRefreshDue(step, known)) {
          group = group.withRegexes(group.regexes().plus(regex, resolved));
          group = step.write(group, ConsumerRecords.regex(group.id(), regex, resolved));
        }
      }
    }
    return group;
  }

  /**
   * Returns the group's regular expressions that will have been matched against all topic names
   * once this heartbeat is processed.
   */
  static Set<String> fullyMatchedRegexes(
      ConsumerGroup before, ConsumerMembership.MetadataView seen) {
    Set<String> compared = new TreeSet<>();
    for (ConsumerMember member : before.members().values()) {
      member
          .metadata()
          .regex()
          .filter(regex ->
              before.isRegexResolved(regex, seen.image())
                  || !before.regexes().containsKey(regex)
                  || precomputedMatches(regex, seen).isPresent())
          .ifPresent(compared::add);
    }
    return compared;
  }

  private static Optional<Set<String>> precomputedMatches(
      String regex, ConsumerMembership.MetadataView seen) {
    return seen.matches().filter(found -> found.regex().equals(regex)).map(RegexMatches::topics);
  }

  private boolean isRefreshDue(GroupStep step, ResolvedRegex known) {
    return step.nowMs() - known.resolvedMs() >= limits.regexRefreshIntervalMs();
  }

  private static Set<String> matching(
      ConsumerGroup group, String regex, ConsumerMembership.MetadataView seen) {
    return precomputedMatches(regex, seen)
        .or(() ->
            group.regexes().containsKey(regex)
                ? Optional.empty()
                : matching(
                    group, regex, seen.image().topicIds().keySet().stream(), seen.isVisible()))
        .orElseGet(() -> storedMatchesStillExisting(group, regex, seen.image()));
  }

  /**
   * Returns the expression's stored matches without deleted topics, plus the matches among the
   * topics created since the earlier image.
   */
  @SuppressWarnings("ReferenceEquality") // An unchanged part of the image is the same object.
  private static Set<String> matching(
      ConsumerGroup group,
      String regex,
      ClusterImage before,
      ConsumerMembership.MetadataView seen) {
    ClusterImage now = seen.image();
    Set<String> topics = storedMatchesStillExisting(group, regex, now);
    if (before.topicIds() != now.topicIds()) {
      Stream<String> created =
          now.topicIds().keySet().stream().filter(name -> !before.topicIds().containsKey(name));
      matching(group, regex, created, seen.isVisible()).ifPresent(topics::addAll);
    }
    return topics;
  }

  /** The expression's known matches, without deleted topics. */
  private static Set<String> storedMatchesStillExisting(
      ConsumerGroup group, String regex, ClusterImage now) {
    ResolvedRegex known = group.regexes().get(regex);
    Set<String> topics = known == null ? new TreeSet<>() : new TreeSet<>(known.topics());
    topics.retainAll(now.topicIds().keySet());
    return topics;
  }

  /**
   * Returns the names that match the regular expression and are visible. The result is empty if the
   * expression is invalid.
   */
  private static Optional<Set<String>> matching(
      ConsumerGroup group, String regex, Stream<String> names, Predicate<String> isVisible) {
    Pattern pattern;
    try {
      pattern = ClientRegex.compile(RegexMatches.FIELD, regex);
    } catch (InvalidRegularExpression e) {
      // A member that sends such an expression gets an error. This expression is from the log, and
      // must not fail the other members.
      LOG.warn(
          "A stored regular expression of group {} is invalid, and matches no new topics: {}",
          group.id(),
          e.getMessage());
      return Optional.empty();
    }
    return Optional.of(
        names
            .filter(pattern::matches)
            .filter(isVisible)
            .collect(Collectors.toCollection(TreeSet::new)));
  }
}
