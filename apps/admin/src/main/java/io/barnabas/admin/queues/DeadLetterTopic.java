package io.barnabas.admin.queues;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.config.ResourceSettings;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;

/** Finds the topic for a share group's dead letters. */
public final class DeadLetterTopic {
  /** The group setting that names the dead letter topic. */
  public static final String SETTING = "errors.deadletterqueue.topic.name";

  private DeadLetterTopic() {}

  /**
   * Returns the name of the group's dead letter topic, and throws an {@link AdminException} if it
   * has none.
   */
  public static String require(Admin admin, String group) {
    return of(admin, group)
        .orElseThrow(() ->
            new AdminException(
                "The group %s has no dead letter topic: %s is not set.".formatted(group, SETTING)));
  }

  /**
   * Returns the name of the group's dead letter topic, or empty if none is set. Requires
   * DescribeConfigs on the group.
   */
  public static Optional<String> of(Admin admin, String group) {
    return Optional.ofNullable(ResourceSettings.ofGroup(group).ownValues(admin).get(SETTING))
        .map(String::strip)
        .filter(name -> !name.isEmpty());
  }
}
