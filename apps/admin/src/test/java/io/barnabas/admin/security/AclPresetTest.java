package io.barnabas.admin.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclPresetTest {
  private static final String USER = "User:program";

  @ParameterizedTest
  @CsvSource({
    "connect, , CREATE, TOPIC, connect-configs, true",
    "connect, workers, READ, GROUP, workers, true",
    "connect, , READ, GROUP, connect-sink, true",
    "connect, , READ, TOPIC, orders, false",
    "connect, workers, WRITE, TRANSACTIONAL_ID, connect-cluster-workers, true",
    "connect, workers, WRITE, TRANSACTIONAL_ID, workers-source-0, true",
    "connect, workers, DELETE, TOPIC, connect-configs, false",
    "streams, app, CREATE, TOPIC, app-store-changelog, true",
    "streams, app, WRITE, TRANSACTIONAL_ID, app-1, true",
    "streams, app, DELETE, TOPIC, app-store-repartition, true",
    "streams, app, READ, GROUP, app, true",
    "streams, app, DELETE, GROUP, app, false",
    "streams, app, READ, GROUP, apple, false",
    "streams, app, READ, TOPIC, apple, false",
    "streams, app, READ, TOPIC, orders, false",
    "mirror-source, new, WRITE, TOPIC, mm2-offset-syncs.new.internal, true",
    "mirror-source, new, CREATE, TOPIC, mm2-configs.new.internal, true",
    "mirror-source, new, READ, TOPIC, heartbeats, true",
    "mirror-source, new, READ, TOPIC, mm2-configs.other.internal, false",
    "mirror-source, new, READ, TOPIC, orders, false",
    "mirror-target, old, READ, GROUP, old-mm2, true",
    "mirror-target, old, WRITE, TOPIC, old.checkpoints.internal, true",
    "mirror-target, old, ALTER_CONFIGS, TOPIC, old.heartbeats, true",
    "mirror-target, old, WRITE, TOPIC, old.orders, false",
    "mirror-target, old, READ, GROUP, billing, false",
    "mirror-target, old, ALTER, CLUSTER, kafka-cluster, false",
    "schema-registry, , WRITE, TOPIC, _schemas, true",
    "schema-registry, , READ, GROUP, schema-registry, true",
    "schema-registry, , WRITE, TOPIC, orders, false",
    "console, , READ, TOPIC, orders, true",
    "console, , DESCRIBE, GROUP, billing, true",
    "console, , WRITE, TOPIC, orders, false",
    "console, , DELETE, GROUP, billing, false",
  })
  void programsMayDoTheirWorkOnly(
      String program,
      @Nullable String name,
      AclOperation operation,
      ResourceType type,
      String resource,
      boolean isAllowed) {
    List<MetadataRecord> facts = new ArrayList<>();
    for (AclBinding rule : AclPreset.of(program).rules(USER, "*", Optional.ofNullable(name))) {
      facts.add(new MetadataRecord.AclAdded(new Uuid(1, facts.size()), rule));
    }
    assertThat(
            new Authorizer(Set.of(), false)
                .decide(
                    ClusterImage.empty("cluster").apply(facts).security(),
                    new Subject(USER, "127.0.0.1"),
                    operation,
                    type,
                    resource)
                .isAllowed())
        .isEqualTo(isAllowed);
  }

  @Test
  void whatIsMissingIsNamed() {
    assertThatThrownBy(() -> AclPreset.of("streams").rules(USER, "*", Optional.empty()))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("application.id");
    assertThatThrownBy(() -> AclPreset.of("mirror-source").rules(USER, "*", Optional.empty()))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessage("Give the alias of the target cluster after mirror-source.");
    assertThatThrownBy(() -> AclPreset.of("stream"))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("schema-registry");
  }
}
