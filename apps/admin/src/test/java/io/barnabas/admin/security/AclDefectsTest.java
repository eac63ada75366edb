package io.barnabas.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclDefectsTest {
  private static final AclRules WITH_BUILDER =
      new AclRules(AclRules.STRICT.authorizer(), true, false, true);
  private static final AclRules WITH_AUTHORIZER =
      new AclRules(AclRules.STRICT.authorizer(), true, true, false);

  private static AclBinding denial(String principal, String host) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
        new AccessControlEntry(principal, host, AclOperation.WRITE, AclPermissionType.DENY));
  }

  @ParameterizedTest
  @CsvSource({
    "User:a:b, 2001:db8::/32, true, true, true",
    "User:CN=*.example.com, 10.0.0.7, true, true, true",
    "Group:ops, *, false, true, true",
    "User:shop-*, *, false, false, true",
    "User:bob, db.example.com, false, false, true",
    "User:bob, 010.0.0.7, false, false, true",
    "User:bob, 10.0.0.0/33, false, false, true",
    "system:serviceaccount:shop:default, *, false, false, false",
    "'User:bob ', *, false, false, false"
  })
  void plugInsWidenWhatMayBeCreated(
      String principal, String host, boolean without, boolean withBuilder, boolean withAuthorizer) {
    AclBinding acl = denial(principal, host);
    assertThat(AclDefects.of(acl, AclRules.STRICT).isEmpty()).isEqualTo(without);
    assertThat(AclDefects.of(acl, WITH_BUILDER).isEmpty()).isEqualTo(withBuilder);
    assertThat(AclDefects.of(acl, WITH_AUTHORIZER).isEmpty()).isEqualTo(withAuthorizer);
  }

  @Test
  void aStoredTypeInSmallLettersMayBeAPlugIns() {
    List<AclBinding> stored = List.of(denial("role:ops", "*"));
    assertThat(AclDefects.ofStored(stored, AclRules.STRICT)).hasSize(1);
    assertThat(AclDefects.ofStored(stored, WITH_BUILDER)).isEmpty();
  }
}
