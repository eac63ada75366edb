package io.barnabas.clusters.mirror;

import static io.barnabas.clusters.fixtures.MirroredPair.TOPIC;
import static io.barnabas.clusters.fixtures.MirroredPair.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorStatus.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the source's administrators can do to this cluster through a mirror. */
@Tag("slow")
class MirrorAccessTest {
  private static AclBinding read(String user, PatternType type, String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, type),
        new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
  }

  private static void mirrorOneTopic(MirroredPair pair) {
    pair.direct(MirroredPair.creation(pair.source().bootstrapServers(), Map.of(), TOPIC));
  }

  @Test
  void aNewAclThatWouldOpenAnotherTopicOfThisClusterIsNotCopied() {
    MirroredPair.run(
        1,
        1,
        pair -> {
          AclBinding earlier = read("ann", PatternType.LITERAL, "*");
          apply(pair.source(), new MetadataRecord.AclAdded(new Uuid(1, 1), earlier));
          mirrorOneTopic(pair);
          pair.await("the first ACL", () -> acls(pair).contains(earlier));

          pair.target().createTopic("payroll", 1, 1);
          AclBinding narrow = read("bob", PatternType.PREFIXED, "ord");
          apply(
              pair.source(),
              new MetadataRecord.AclAdded(new Uuid(1, 2), read("eve", PatternType.LITERAL, "*")),
              new MetadataRecord.AclAdded(new Uuid(1, 3), read("eve", PatternType.PREFIXED, "pay")),
              new MetadataRecord.AclAdded(new Uuid(1, 4), narrow));
          pair.await("the later ACL", () -> acls(pair).contains(narrow));
          assertThat(acls(pair)).containsExactlyInAnyOrder(earlier, narrow);
          pair.awaitNote(Kind.ACL, "this cluster's own");
        });
  }

  /** The mirror's pattern matches the name of a topic that is no copy. */
  @Test
  void wildcardsAreNotCopiedIntoAClusterThatHasItsOwnTopics() {
    MirroredPair.run(
        3,
        1,
        pair -> {
          pair.target().createTopic("payroll", 1, 1);
          AclBinding topics = read("eve", PatternType.LITERAL, "*");
          var groups = new ResourcePattern(ResourceType.GROUP, "*", PatternType.LITERAL);
          var someGroups = new ResourcePattern(ResourceType.GROUP, "eve-", PatternType.PREFIXED);
          AclBinding narrow = new AclBinding(someGroups, topics.entry());
          apply(
              pair.source(),
              new MetadataRecord.AclAdded(new Uuid(1, 1), topics),
              new MetadataRecord.AclAdded(new Uuid(1, 2), new AclBinding(groups, topics.entry())),
              new MetadataRecord.AclAdded(new Uuid(1, 3), narrow));
          pair.direct(MirroredPair.creation(pair.source().bootstrapServers(), Map.of(), ".*"));
          pair.await("the narrow ACL", () -> acls(pair).contains(narrow));
          assertThat(acls(pair)).containsExactly(narrow);
        });
  }

  private static Collection<AclBinding> acls(MirroredPair pair) {
    return pair.target().newest().security().acls().values();
  }

  @Test
  void whatAMirrorCopiesIsAuditedUnderItsName() {
    MirroredPair.run(
        2,
        1,
        Map.of("barnabas.audit.topic", "audit"),
        pair -> {
          Uuid id = new Uuid(1, 1);
          var ann = new ClientQuotaEntity(Map.of("user", "ann"));
          apply(
              pair.source(),
              new MetadataRecord.AclAdded(id, read("ann", PatternType.LITERAL, TOPIC)),
              new MetadataRecord.AclAdded(new Uuid(1, 2), read("bob", PatternType.LITERAL, TOPIC)),
              new MetadataRecord.QuotaChanged(ann, "producer_byte_rate", Optional.of(1e6)));
          mirrorOneTopic(pair);
          pair.passSeconds(10);
          apply(pair.source(), new MetadataRecord.AclRemoved(id));
          pair.passSeconds(45);

          List<String> audit;
          try (TestClient client = pair.target().client(1)) {
            Uuid topic = pair.target().newest().topicByName("audit").orElseThrow().id();
            audit =
                Requests.fetchAll(client, topic, 0).stream()
                    .map(each -> each.value().replace("\"", ""))
                    .toList();
          }
          assertThat(audit)
              .anyMatch(each -> each.matches(".*mirror move.*with its ACLs and quotas.*"));
          assertThat(audit)
              .filteredOn(each -> each.contains("principal:Mirror:move"))
              .anyMatch(each -> each.contains("CREATE,resource:topic orders,outcome:DONE"))
              .anyMatch(each -> each.contains("CONFIGURE,resource:topic orders,outcome:DONE"))
              .anyMatch(
                  each -> each.contains("CREATE,resource:rule ALLOW User:ann READ TOPIC orders"))
              .anyMatch(
                  each -> each.contains("DELETE,resource:rule ALLOW User:ann READ TOPIC orders"))
              .anyMatch(
                  each -> each.matches(".*resource:user ann,.*producer_byte_rate to 1000000}"));
        });
  }
}
