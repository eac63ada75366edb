package io.barnabas.admin.queues;

import io.barnabas.admin.config.ResourceSettings;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;

/** Finds the topic for a share group's dead letters. */
public final class DeadLetterTopic {
  /** The group setting that names it. */
  public static final String SETTING = "errors.deadletterqueue.topic.name";

  private DeadLetterTopic() {}

  /** Needs DescribeConfigs on the group. */
  public static Optional<String> of(Admin admin, String group) {
    return Optional.ofNullable(ResourceSettings.ofGroup(group).own(admin).get(SETTING))
        .map(String::strip)
        .filter(name -> !name.isEmpty());
  }
}
