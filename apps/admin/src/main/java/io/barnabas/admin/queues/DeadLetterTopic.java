package io.barnabas.admin.queues;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.config.ResourceSettings;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;

/** Finds the topic for a share group's dead letters. */
public final class DeadLetterTopic {
  /** The group setting that names it. */
  public static final String SETTING = "errors.deadletterqueue.topic.name";

  private DeadLetterTopic() {}

  /** As {@link #of}, and refuses a group that has none. */
  public static String require(Admin admin, String group) {
    return of(admin, group)
        .orElseThrow(() ->
            new AdminException(
                "The group %s has no dead letter topic: %s is not set.".formatted(group, SETTING)));
  }

  /** Needs DescribeConfigs on the group. */
  public static Optional<String> of(Admin admin, String group) {
    return Optional.ofNullable(ResourceSettings.ofGroup(group).own(admin).get(SETTING))
        .map(String::strip)
        .filter(name -> !name.isEmpty());
  }
}
