package io.barnabas.security.authorizer;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.security.HostPatterns;
import io.barnabas.security.authorizer.Authorizer.Reason;
import io.barnabas.security.authorizer.Authorizer.Subject;
import io.barnabas.security.authorizer.Authorizer.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizerTest {
  private static final Authorizer STRICT = new Authorizer(Set.of("User:admin"), false);
  private static final Subject ALICE = new Subject("User:alice", "10.1.2.3");

  private static AclBinding rule(
      PatternType pattern,
      String name,
      String principal,
      AclOperation operation,
      AclPermissionType permission) {
    return new AclBinding(
        new ResourcePattern(TOPIC, name, pattern),
        new AccessControlEntry(principal, "*", operation, permission));
  }

  private static SecurityImage with(AclBinding... rules) {
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = 0; i < rules.length; i++) {
      records.add(new MetadataRecord.AclAdded(new Uuid(7, i), rules[i]));
    }
    return ClusterImage.empty("cluster").apply(records).security();
  }

  private static Verdict decide(SecurityImage rules, AclOperation operation, String topic) {
    return STRICT.decide(rules, ALICE, operation, TOPIC, topic);
  }

  @ParameterizedTest
  @CsvSource({
    "User:alice, ALLOW, *,          10.1.2.3, false",
    "User:alice, ALLOW, 10.0.0.0/8, 10.1.2.3, false",
    "User:alice, ALLOW, 10.0.0.1,   10.1.2.3, true",
    "User:*,     DENY,  10.0.0.0/8, 10.1.2.3, true",
    "User:alice, DENY,  10.0.0.1,   10.1.2.3, false",
    "User:alice, DENY,  10.0.0.1,           , true",
    "User:bob,   DENY,  10.1.2.3,   10.1.2.3, false"
  })
  void aHostIsLimitedIfAnotherCouldHaveMorePermissions(
      String principal, AclPermissionType permission, String ofRule, String host, boolean limits) {
    SecurityImage rules =
        with(
            new AclBinding(
                new ResourcePattern(TOPIC, "t", LITERAL),
                new AccessControlEntry(principal, ofRule, READ, permission)));
    assertThat(STRICT.limitsHost(rules, "User:alice", Optional.ofNullable(host))).isEqualTo(limits);
    assertThat(STRICT.limitsHost(rules, "User:admin", Optional.ofNullable(host))).isFalse();
  }

  @Test
  void aRuleThatDeniesGoesBeforeAllThatAllow() {
    AclBinding denied = rule(PREFIXED, "orders", "User:*", WRITE, DENY);
    SecurityImage rules =
        with(
            rule(LITERAL, "orders-eu", "User:alice", ALL, ALLOW),
            denied,
            rule(LITERAL, "*", "User:alice", READ, ALLOW));
    assertThat(decide(rules, WRITE, "orders-eu").rule()).contains(denied);
    assertThat(decide(rules, READ, "orders-eu").isAllowed()).isTrue();
    assertThat(decide(rules, READ, "other").isAllowed()).isTrue();
    assertThat(decide(rules, WRITE, "other").reason()).isEqualTo(Reason.NO_RULE_FITS);
    assertThat(STRICT.decide(rules, ALICE, READ, GROUP, "orders").reason())
        .isEqualTo(Reason.NO_RULES);
    assertThat(STRICT.decide(rules, new Subject("User:admin", "x"), WRITE, TOPIC, "orders"))
        .isEqualTo(new Verdict(true, Reason.SUPER_USER, Optional.empty()));
  }

  @Test
  void onlyRulesThatAllowImplyOthers() {
    SecurityImage reads = with(rule(LITERAL, "t", "User:alice", READ, ALLOW));
    assertThat(decide(reads, DESCRIBE, "t").isAllowed()).isTrue();
    assertThat(decide(reads, DESCRIBE_CONFIGS, "t").isAllowed()).isFalse();
    SecurityImage alters = with(rule(LITERAL, "t", "User:alice", ALTER_CONFIGS, ALLOW));
    assertThat(decide(alters, DESCRIBE_CONFIGS, "t").isAllowed()).isTrue();
    SecurityImage denies =
        with(
            rule(LITERAL, "t", "User:alice", READ, DENY),
            rule(LITERAL, "t", "User:alice", WRITE, ALLOW));
    assertThat(decide(denies, DESCRIBE, "t").isAllowed()).isTrue();
  }

  @Test
  void resourcesWithoutRulesMayBeOpen() {
    Authorizer open = new Authorizer(Set.of(), true);
    SecurityImage rules = with(rule(PREFIXED, "a", "User:bob", READ, ALLOW));
    assertThat(open.decide(rules, ALICE, READ, TOPIC, "b").isAllowed()).isTrue();
    assertThat(open.decide(rules, ALICE, READ, TOPIC, "ab").isAllowed()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "*, 10.1.2.3, true",
    "10.1.2.3, 10.1.2.3, true",
    "10.1.2.4, 10.1.2.3, false",
    "10.0.0.0/8, 10.1.2.3, true",
    "10.1.2.0/30, 10.1.2.4, false",
    "0.0.0.0/0, 10.1.2.3, true",
    "2001:db8::/32, 2001:db8:0:0:0:0:0:7, true",
    "2001:db8::/32, 10.1.2.3, false",
    "not/a host, 10.1.2.3, false",
    "2001:db8::1, 2001:db8:0:0:0:0:0:1, true",
    "2001:0DB8::1, 2001:db8:0:0:0:0:0:1, true",
    "2001:db8::2, 2001:db8:0:0:0:0:0:1, false",
    "::ffff:10.1.2.3, 10.1.2.3, true",
    "fe80::1, fe80:0:0:0:0:0:0:1%7, true",
    "fe80::1%7, fe80:0:0:0:0:0:0:1%7, true",
    "fe80::1%8, fe80:0:0:0:0:0:0:1%7, false",
    "fe80::/10, fe80:0:0:0:0:0:0:1%nic7, true",
    "10.1, 10.0.0.1, false",
  })
  void hostsAreComparedAsAddressesAndRanges(String host, String address, boolean includes) {
    assertThat(HostPatterns.includes(host, address)).isEqualTo(includes);
  }

  @Test
  void producersNeedOneTopicThatTheyMayWriteTo() {
    AclBinding all = rule(PREFIXED, "a", "User:alice", WRITE, ALLOW);
    assertThat(STRICT.allowsOnAnyResource(with(all), ALICE, WRITE, TOPIC)).isTrue();
    assertThat(STRICT.allowsOnAnyResource(with(all), ALICE, READ, TOPIC)).isFalse();
    assertThat(
            STRICT.allowsOnAnyResource(
                with(all, rule(PREFIXED, "a", "User:*", ALL, DENY)), ALICE, WRITE, TOPIC))
        .isFalse();
    assertThat(
            STRICT.allowsOnAnyResource(
                with(all, rule(LITERAL, "*", "User:*", WRITE, DENY)), ALICE, WRITE, TOPIC))
        .isFalse();
  }

  @Test
  void theIndexHasWhatTheRulesHave() {
    AclBinding first = rule(PREFIXED, "a", "User:alice", READ, ALLOW);
    SecurityImage once = with(first);
    SecurityImage twice = with(first, first);
    assertThat(twice.with(new MetadataRecord.AclRemoved(new Uuid(7, 1)))).isEqualTo(once);
    assertThat(once.with(new MetadataRecord.AclRemoved(new Uuid(7, 0))))
        .isEqualTo(SecurityImage.EMPTY);
    assertThat(
            decide(twice.with(new MetadataRecord.AclRemoved(new Uuid(7, 0))), READ, "ab")
                .isAllowed())
        .isTrue();
  }
}
