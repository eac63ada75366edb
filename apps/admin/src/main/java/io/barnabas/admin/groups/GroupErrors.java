package io.barnabas.admin.groups;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;

/** Turns errors about a group into sentences that name the group. */
final class GroupErrors {
  private GroupErrors() {}

  /**
   * Waits for the response to a request about a group.
   *
   * @throws AdminException if there is no such group, or if the request needs a group without
   *     members
   */
  static <T> T await(String group, KafkaFuture<T> response) {
    return translateErrors(group, () -> Blocking.await(response));
  }

  /**
   * Runs requests about a group, and converts the errors for a missing, non-empty or non-consumer
   * group into an {@link AdminException} that names it.
   */
  static <T> T translateErrors(String group, Supplier<T> result) {
    try {
      return result.get();
    } catch (GroupIdNotFoundException e) {
      throw new AdminException(noSuchGroupMessage(group), e);
    } catch (GroupNotEmptyException e) {
      throw new AdminException(hasMembersMessage(group), e);
    } catch (IllegalArgumentException e) {
      // Kafka's client has no exception class of its own for this case.
      throw new AdminException("The members of " + group + " are not consumers.", e);
    }
  }

  static String noSuchGroupMessage(String group) {
    return "There is no group " + group + ".";
  }

  static String hasMembersMessage(String group) {
    return "The group " + group + " has members: stop them first.";
  }
}
