package io.barnabas.admin.topics;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Some partitions of a topic, as the user named them: {@code topic} or {@code topic:0,3}.
 *
 * @param partitions empty for all
 */
public record PartitionChoice(String topic, List<Integer> partitions) {

  private static final Pattern FORM = Pattern.compile("([^:]+)(?::([0-9]{1,9}(?:,[0-9]{1,9})*))?");

  /**
   * Parses a choice.
   *
   * @throws InvalidArgumentException if the text has another form
   */
  static PartitionChoice parse(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw new InvalidArgumentException("'%s' is not like TOPIC or TOPIC:0,3.".formatted(text));
    }
    List<Integer> partitions = new ArrayList<>();
    if (matcher.group(2) != null) {
      for (String partition : matcher.group(2).split(",", -1)) {
        partitions.add(Integer.parseInt(partition));
      }
    }
    return new PartitionChoice(Objects.requireNonNull(matcher.group(1)), partitions);
  }

  /**
   * All partitions of several choices.
   *
   * @throws AdminException if there is no such topic or partition
   */
  public static Set<TopicPartition> read(Admin admin, List<String> texts) {
    List<PartitionChoice> choices = texts.stream().map(PartitionChoice::parse).toList();
    Set<TopicPartition> all = new HashSet<>();
    choices.forEach(choice -> all.addAll(choice.of(Topics.describe(admin, choice.topic()))));
    return all;
  }

  /**
   * The chosen partitions of the topic.
   *
   * @throws AdminException if there is no such partition
   */
  public Set<TopicPartition> of(TopicDescription description) {
    Set<TopicPartition> chosen = new HashSet<>();
    for (TopicPartitionInfo each : description.partitions()) {
      if (partitions.isEmpty() || partitions.contains(each.partition())) {
        chosen.add(new TopicPartition(topic, each.partition()));
      }
    }
    for (int partition : partitions) {
      if (!chosen.contains(new TopicPartition(topic, partition))) {
        throw new AdminException("%s has no partition %s.".formatted(topic, partition));
      }
    }
    return chosen;
  }
}
