package io.barnabas.security.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Images;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.security.CreateAcls;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclCommandsTest {
  private final ClusterImage empty = ClusterImage.empty("cluster");

  private static AclBinding rule(
      ResourceType type, String name, PatternType pattern, String principal, String host) {
    return new AclBinding(
        new ResourcePattern(type, name, pattern),
        new AccessControlEntry(principal, host, AclOperation.READ, AclPermissionType.ALLOW));
  }

  private static AclBinding onTopic(String name, PatternType pattern) {
    return rule(ResourceType.TOPIC, name, pattern, "User:a", "*");
  }

  private static Decision<List<CreateAcls.Result>> create(ClusterImage image, AclBinding... some) {
    return new CreateAcls(List.of(some), Images.ids(1)).decide(image, 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "TOPIC | x | LITERAL | User:a | * | -",
        "TOPIC | a/b | PREFIXED | :a | not a host | -",
        "GROUP | x | LITERAL | User: | 10.0.0.0/8 | -",
        "CLUSTER | kafka-cluster | LITERAL | User:a | ::1/128 | -",
        "TOPIC | '' | LITERAL | User:a | * | Invalid empty resource name",
        "CLUSTER | x | LITERAL | User:a | * | CLUSTER resource is kafka-cluster",
        "TOPIC | x | LITERAL | a | * | Could not parse principal from `a` (no colon is present",
        "TOPIC | x | LITERAL | User:a | '' | Host pattern cannot be null or empty",
        "TOPIC | x | LITERAL | User:a | 10.0.0.0/99 | Value [99] not in range" + " [0,32]",
        "TOPIC | x | LITERAL | User:a | host/8 | Invalid CIDR notation",
        "TOPIC | x | LITERAL | User:a | 10.0.0.0/x | Invalid CIDR notation",
        "UNKNOWN | x | LITERAL | User:a | * | kind that the controller does not know",
      })
  void whatCanBe(
      ResourceType type,
      String name,
      PatternType pattern,
      String principal,
      String host,
      String refusal) {
    AclBinding binding = rule(type, name, pattern, principal, host);
    Decision<List<CreateAcls.Result>> decision = create(empty, binding);
    CreateAcls.Result result = decision.response().getFirst();
    if (refusal == null) {
      assertThat(result).isEqualTo(new CreateAcls.Result(Errors.NONE, Optional.empty()));
      assertThat(empty.apply(decision.records()).security().acls().values())
          .containsExactly(binding);
    } else {
      assertThat(result.error()).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(result.message()).get().asString().contains(refusal);
      assertThat(decision.records()).isEmpty();
    }
  }

  @Test
  void operationsAndPermissionsMustBeKnown() {
    ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, "x", PatternType.LITERAL);
    for (AccessControlEntry entry :
        List.of(
            new AccessControlEntry("User:a", "*", AclOperation.UNKNOWN, AclPermissionType.ALLOW),
            new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.UNKNOWN))) {
      assertThat(create(empty, new AclBinding(topic, entry)).response().getFirst().error())
          .isEqualTo(Errors.INVALID_REQUEST);
    }
  }

  @Test
  void aDuplicateAclIsStoredOnce() {
    AclBinding one = onTopic("x", PatternType.LITERAL);
    ClusterImage image = empty.apply(create(empty, one, one).records());
    assertThat(image.security().acls()).hasSize(1);
    Decision<List<CreateAcls.Result>> again = create(image, one, onTopic("y", PatternType.LITERAL));
    assertThat(again.response()).extracting(CreateAcls.Result::error).containsOnly(Errors.NONE);
    assertThat(again.records()).hasSize(1);
  }

  private static AclBindingFilter filter(String name, PatternType pattern) {
    return new AclBindingFilter(
        new ResourcePatternFilter(ResourceType.TOPIC, name, pattern), AccessControlEntryFilter.ANY);
  }

  @Test
  void allThatAFilterMatchesIsRemovedOnce() {
    AclBinding prefix = onTopic("foo", PatternType.PREFIXED);
    AclBinding all = onTopic("*", PatternType.LITERAL);
    AclBinding other = onTopic("x", PatternType.LITERAL);
    ClusterImage image = empty.apply(create(empty, prefix, all, other).records());
    Decision<List<DeleteAcls.FilterResult>> decision =
        new DeleteAcls(
                List.of(
                    filter("foobar", PatternType.MATCH),
                    filter("foo", PatternType.PREFIXED),
                    filter("nope", PatternType.LITERAL),
                    filter("x", PatternType.UNKNOWN)))
            .decide(image, 0);
    assertThat(decision.response().getFirst().removed()).containsExactlyInAnyOrder(prefix, all);
    assertThat(decision.response().get(1).removed()).containsExactly(prefix);
    assertThat(decision.response().get(2))
        .isEqualTo(new DeleteAcls.FilterResult(Errors.NONE, Optional.empty(), List.of()));
    assertThat(decision.response().get(3).error()).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(image.apply(decision.records()).security().acls().values()).containsExactly(other);
  }

  @Test
  void filtersCannotRepeatLongAclsWithoutBound() {
    AclBinding longest = onTopic("t".repeat(Short.MAX_VALUE), PatternType.LITERAL);
    ClusterImage image = empty.apply(create(empty, longest).records());
    DeleteAcls few = new DeleteAcls(Collections.nCopies(10, AclBindingFilter.ANY));
    assertThat(few.decide(image, 0).response())
        .flatExtracting(DeleteAcls.FilterResult::removed)
        .hasSize(10);
    DeleteAcls many = new DeleteAcls(Collections.nCopies(10_000, AclBindingFilter.ANY));
    assertThatThrownBy(() -> many.decide(image, 0)).isInstanceOf(PolicyViolationException.class);
  }

  @Test
  void changingOneAclDoesNotVisitTheOthers() {
    AclBinding[] all = new AclBinding[5_000];
    Arrays.setAll(all, number -> onTopic("t" + number, PatternType.LITERAL));
    ClusterImage image = empty.apply(create(empty, all).records());
    DeleteAcls deletion = new DeleteAcls(List.of(all[7].toFilter()));

    assertThat(create(image, all[7]).records()).isEmpty();
    assertThat(deletion.decide(image, 0).response().getFirst().removed()).containsExactly(all[7]);
    assertThat(
            List.of(
                Heaps.allocatedBy(() -> create(image, all[7])),
                Heaps.allocatedBy(() -> deletion.decide(image, 0))))
        .allMatch(bytes -> bytes < all.length, "less than a byte for each ACL");
  }

  @Test
  void everyKindOfFilterRemovesExactlyTheAclsThatItMatches() {
    List<AclBinding> all = new ArrayList<>();
    List<AclBindingFilter> filters = new ArrayList<>();
    for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.ANY)) {
      for (PatternType pattern : EnumSet.complementOf(EnumSet.of(PatternType.UNKNOWN))) {
        for (String name : Arrays.asList("a", "ab", "*", null)) {
          for (String principal : Arrays.asList("User:a", "User:*", null)) {
            for (String host : Arrays.asList("*", "10.0.0.1", null)) {
              var filter =
                  new AclBindingFilter(
                      new ResourcePatternFilter(type, name, pattern),
                      new AccessControlEntryFilter(
                          principal, host, AclOperation.READ, AclPermissionType.ALLOW));
              filters.add(filter);
              if (filter.matchesAtMostOne() && pattern.isSpecific()) {
                all.add(
                    rule(
                        type,
                        filter.patternFilter().name(),
                        pattern,
                        filter.entryFilter().principal(),
                        filter.entryFilter().host()));
              }
            }
          }
        }
      }
    }
    ClusterImage image = empty.apply(create(empty, all.toArray(AclBinding[]::new)).records());

    for (AclBindingFilter filter : filters) {
      assertThat(new DeleteAcls(List.of(filter)).decide(image, 0).response().getFirst().removed())
          .as("%s", filter)
          .containsExactlyInAnyOrderElementsOf(all.stream().filter(filter::matches).toList());
    }
  }
}
