package io.barnabas.diagnostics;

import io.barnabas.net.Access;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/** The ACL checks of the reports. */
final class ReportAcls {
  private ReportAcls() {}

  static void requireTopic(Access access, AclOperation operation, String topic) {
    if (!access.allows(operation, ResourceType.TOPIC, topic)) {
      throw new TopicAuthorizationException("This needs %s on the topic.".formatted(operation));
    }
  }
}
