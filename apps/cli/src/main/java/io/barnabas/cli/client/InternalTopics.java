package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.internals.Topic;

/** Guards the topics in which the cluster keeps its own state. */
final class InternalTopics {
  private InternalTopics() {}

  /**
   * Returns if none of these topics is internal.
   *
   * @throws AdminException if one is
   */
  static void refuse(Collection<String> topics) {
    List<String> internal = topics.stream().filter(Topic::isInternal).distinct().sorted().toList();
    if (!internal.isEmpty()) {
      throw new AdminException(
          ("Internal topics hold the groups, their committed offsets and the transactions: %s."
                  + " Nothing was deleted. To delete anyway, add --force.")
              .formatted(String.join(", ", internal)));
    }
  }
}
