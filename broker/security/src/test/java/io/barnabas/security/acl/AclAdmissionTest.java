package io.barnabas.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.audit.AuditTrail;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Access;
import io.barnabas.net.Client;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AclAdmissionTest {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
  private static final Client ANONYMOUS = new Client(1, "PLAINTEXT", ADDRESS, ADDRESS);
  private static final Map<String, String> ENFORCING =
      Map.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");

  private final AtomicReference<ClusterImage> image =
      new AtomicReference<>(ClusterImage.empty("cluster"));

  private AclAdmission admission(Map<String, String> settings) throws Exception {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AclAdmission admission =
        new AclAdmission(
            SettingCatalog.of(SecuritySettings.ALL).parse(settings),
            world,
            new AuditTrail(world, 1, false));
    admission.follow(image::get);
    return admission;
  }

  private static MetadataRecord mayReadTopic() {
    return new MetadataRecord.AclAdded(
        new Uuid(1, 1),
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry(
                "User:ANONYMOUS", "127.0.0.0/8", AclOperation.READ, AclPermissionType.ALLOW)));
  }

  private static boolean mayRead(Access access) {
    return access.allows(AclOperation.READ, ResourceType.TOPIC, "t");
  }

  @Test
  void rulesCountFromTheMomentTheyAreInTheImage() throws Exception {
    AclAdmission admission = admission(ENFORCING);
    assertThat(mayRead(admission.access(ANONYMOUS, ApiKeys.FETCH))).isFalse();
    image.updateAndGet(before -> before.apply(List.of(mayReadTopic())));
    assertThat(mayRead(admission.access(ANONYMOUS, ApiKeys.FETCH))).isTrue();
    image.updateAndGet(
        before -> before.apply(List.of(new MetadataRecord.AclRemoved(new Uuid(1, 1)))));
    assertThat(mayRead(admission.access(ANONYMOUS, ApiKeys.FETCH))).isFalse();
    assertThat(admission.admit(ANONYMOUS, "x", ApiKeys.DESCRIBE_ACLS))
        .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(admission.admit(ANONYMOUS, "x", ApiKeys.FETCH)).isEqualTo(Errors.NONE);
  }

  @Test
  void aVerdictHoldsOnlyForTheSameUserHostOperationAndResource() throws Exception {
    image.updateAndGet(before -> before.apply(List.of(mayReadTopic())));
    AclAdmission admission = admission(ENFORCING);
    Access access = admission.access(ANONYMOUS, ApiKeys.FETCH);
    assertThat(mayRead(access)).isTrue();
    assertThat(access.allows(AclOperation.WRITE, ResourceType.TOPIC, "t")).isFalse();
    assertThat(access.allows(AclOperation.READ, ResourceType.GROUP, "t")).isFalse();
    assertThat(access.allows(AclOperation.READ, ResourceType.TOPIC, "u")).isFalse();
    KafkaPrincipal bob = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "bob");
    InetSocketAddress far = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1);
    for (Client other :
        List.of(
            new Client(1, "PLAINTEXT", ADDRESS, ADDRESS, bob),
            new Client(1, "PLAINTEXT", ADDRESS, far))) {
      assertThat(mayRead(admission.access(other, ApiKeys.FETCH))).isFalse();
    }
  }

  @Test
  void aClusterThatHasLongStoredAclsLocksNoClientOut() throws Exception {
    image.updateAndGet(before -> before.apply(List.of(mayReadTopic())));
    AclAdmission admission = admission(Map.of());
    assertThat(
            admission
                .access(ANONYMOUS, ApiKeys.FETCH)
                .allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "x"))
        .isTrue();
    assertThat(admission.admit(ANONYMOUS, "x", ApiKeys.ALTER_CLIENT_QUOTAS)).isEqualTo(Errors.NONE);
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE_ACLS", "DELETE_ACLS", "DESCRIBE_ACLS"})
  void withoutAnAuthorizerProgramsManageAclsWhileTheClusterHasSome(ApiKeys api) throws Exception {
    AclAdmission admission = admission(Map.of());
    assertThat(admission.admit(ANONYMOUS, "adminclient-1", api))
        .isEqualTo(Errors.SECURITY_DISABLED);
    assertThat(admission.admit(ANONYMOUS, "barnabas-acls", api)).isEqualTo(Errors.NONE);
    assertThat(admission.admit(ANONYMOUS, "barnabas-console@::1", api)).isEqualTo(Errors.NONE);

    image.updateAndGet(before -> before.apply(List.of(mayReadTopic())));

    assertThat(admission.admit(ANONYMOUS, "adminclient-1", api)).isEqualTo(Errors.NONE);
  }

  @Test
  void usersAndDelegationTokensAreNeverOpenToAll() throws Exception {
    Map<String, String> open = new HashMap<>(ENFORCING);
    open.put("allow.everyone.if.no.acl.found", "true");
    Access access = admission(open).access(ANONYMOUS, ApiKeys.CREATE_DELEGATION_TOKEN);
    assertThat(mayRead(access)).isTrue();
    assertThat(access.allows(AclOperation.CREATE_TOKENS, ResourceType.USER, "User:admin"))
        .isFalse();
    assertThat(
            access.allowsInListing(AclOperation.DESCRIBE_TOKENS, ResourceType.USER, "User:admin"))
        .isFalse();
    assertThat(access.allowsInListing(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, "id"))
        .isFalse();
  }
}
