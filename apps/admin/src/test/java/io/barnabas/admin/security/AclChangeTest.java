package io.barnabas.admin.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclChangeTest {
  private static final Subject CALLER = new Subject("User:ops", "10.0.0.1");
  private static final Acl MANAGES = acl("allow ops alter cluster kafka-cluster *");

  /** A name that ends in + is a prefix. */
  private static Acl acl(String text) {
    String[] words = text.split(" ", -1);
    return new Acl(
        words[1],
        words[0],
        words[2],
        ResourceType.fromString(words[3]),
        words[4].replace("+", ""),
        words[4].endsWith("+") ? PatternType.PREFIXED : PatternType.LITERAL,
        words[5]);
  }

  private static AclEffect effect(
      boolean isOpen, List<Acl> before, List<Acl> create, List<Acl> delete) {
    AclRules rules = new AclRules(new Authorizer(Set.of("User:root"), isOpen), true, false, false);
    return AclChange.of(create, delete)
        .effect(
            new LinkedHashSet<>(before.stream().map(Acl::binding).toList()),
            Optional.of(rules),
            CALLER,
            List.of());
  }

  private static List<String> losses(AclEffect effect) {
    return effect.losses().stream()
        .map(each -> "%s %s %s".formatted(each.principal(), each.resource(), each.operations()))
        .toList();
  }

  @Test
  void aDeletionLosesOnlyWhatNoOtherAclAllows() {
    Acl write = acl("allow bob write topic orders *");
    assertThat(losses(effect(false, List.of(write), List.of(), List.of(write))))
        .containsExactly("User:bob topic orders [write, describe]");
    List<Acl> twice = List.of(write, acl("allow * all topic ord+ *"));
    assertThat(losses(effect(false, twice, List.of(), List.of(write)))).isEmpty();
  }

  @Test
  void anAclForAnotherSpellingOfTheAddressStillAllows() {
    Acl brief = acl("allow bob write topic orders 2001:db8::1");
    List<Acl> before = List.of(brief, acl("allow bob write topic orders 2001:db8:0:0:0:0:0:1"));
    assertThat(losses(effect(false, before, List.of(), List.of(brief)))).isEmpty();
  }

  @Test
  void aDenialForAllNamesEachPrincipalThatLoses() {
    List<Acl> before =
        List.of(
            acl("allow bob read topic orders 10.0.0.0/8"),
            acl("allow eve read topic other *"),
            acl("allow root read topic orders *"));
    assertThat(losses(effect(false, before, List.of(acl("deny * read topic ord+ *")), List.of())))
        .containsExactly("User:bob topic orders [read]");
  }

  @Test
  void theFirstAclClosesAnOpenResource() {
    AclEffect effect =
        effect(true, List.of(), List.of(acl("allow bob all cluster kafka-cluster *")), List.of());
    assertThat(losses(effect))
        .singleElement()
        .asString()
        .startsWith("User:* cluster [create, alter");
    assertThat(effect.locksOutCaller()).isTrue();
  }

  @Test
  void theCallerIsLockedOutByItsOwnAddressOnly() {
    List<Acl> before = List.of(MANAGES);
    assertThat(effect(false, before, List.of(), before).locksOutCaller()).isTrue();
    for (String host : List.of("10.0.0.1", "10.0.0.2")) {
      List<Acl> narrower = List.of(acl("allow ops alter cluster kafka-cluster " + host));
      assertThat(effect(false, before, narrower, before).locksOutCaller())
          .isEqualTo(!host.equals(CALLER.host()));
    }
  }

  @Test
  void replacingAnAclByItselfKeepsIt() {
    assertThat(AclChange.of(List.of(MANAGES), List.of(MANAGES)).deleted()).isEmpty();
  }

  @Test
  void refusesWhatNamesNoSingleAcl() {
    for (String text :
        List.of(
            "any bob read topic orders *",
            "allow bob any topic orders *",
            "allow bob read any orders *",
            "allow  read topic orders *",
            "allow bob read topic ord* *")) {
      assertThatThrownBy(() -> AclChange.of(List.of(acl(text)), List.of()))
          .as(text)
          .isInstanceOf(InvalidArgumentException.class);
    }
  }
}
