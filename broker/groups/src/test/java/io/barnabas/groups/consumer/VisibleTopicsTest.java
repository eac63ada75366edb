package io.barnabas.groups.consumer;

import static io.barnabas.groups.machine.Commands.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** A regular expression matches only topics that its member may describe. */
class VisibleTopicsTest {
  private final MachineDriver driver =
      new MachineDriver(new GroupLimits(6_000, 60_000, 3_000, 100, 10, 1_000_000, 100_000));
  private final SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).matching(".*");

  private void assertReads(ClusterImage image, String... topics) {
    assertThat(member.heartbeat(image, false)).isEqualTo(Errors.NONE);
    assertThat(driver.consumers(GROUP).topics()).containsExactly(topics);
    driver.checkRecords();
  }

  @Test
  void changedAclsCountWithTheNextHeartbeat() {
    ClusterImage image = Topics.with(Topics.with(Topics.NONE, "a", 1), "b", 1);
    member.seeing("a"::equals);
    assertReads(image, "a");
    image = Topics.with(image, "c", 1);
    assertReads(image, "a");
    member.seeing(topic -> !topic.equals("a"));
    assertReads(withRule(image), "b", "c");
  }

  private static ClusterImage withRule(ClusterImage image) {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "a", PatternType.LITERAL),
            new AccessControlEntry("User:x", "*", AclOperation.ALL, AclPermissionType.DENY));
    return image.apply(List.of(new MetadataRecord.AclAdded(new Uuid(1, 1), rule)));
  }
}
