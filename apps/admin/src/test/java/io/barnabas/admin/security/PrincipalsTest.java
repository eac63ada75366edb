package io.barnabas.admin.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.VisibleText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrincipalsTest {
  @ParameterizedTest
  @CsvSource({
    "alice, User:alice",
    "User:alice, User:alice",
    "*, User:*",
    "Zoë Smith, User:Zoë Smith",
    "User:system:serviceaccount:shop:default, User:system:serviceaccount:shop:default",
    "Group:ops, Group:ops"
  })
  void clearTextsBecomePrincipals(String typed, String principal) {
    assertThat(Principals.parse(typed)).isEqualTo(principal);
  }

  @ParameterizedTest
  @CsvSource({
    "system:serviceaccount:shop:default, User:system:serviceaccount:shop:default",
    "spiffe://example.org/shop, User:spiffe://example.org/shop",
    "arn:aws:iam::1:role/shop, User:arn:aws:iam::1:role/shop",
    "CN=a:b, User:CN=a:b",
    "user:bob, User:bob",
    "USER:bob, User:bob"
  })
  void aNameWithAColonIsRefusedWithTheSpellingThatWorks(String typed, String spelling) {
    assertThatThrownBy(() -> Principals.parse(typed))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageEndingWith("write " + spelling + ".");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"alice ", " alice", "al\u200bice", "al\u00a0ice", "\ufeffalice", "alice\n", " "})
  void invisibleCharactersAreRefused(String name) {
    assertThatThrownBy(() -> Principals.parse(name)).hasMessageContaining("invisible");
    assertThatThrownBy(() -> Principals.parse("User:" + name)).hasMessageContaining("invisible");
    assertThatThrownBy(() -> Principals.parseUserName(name)).hasMessageContaining("invisible");
  }

  @Test
  void aUserNameMayHaveColonsButIsNoPrincipal() {
    assertThat(Principals.parseUserName("system:shop")).isEqualTo("system:shop");
    assertThatThrownBy(() -> Principals.parseUserName("User:bob"))
        .hasMessageEndingWith("Write bob.");
  }

  @Test
  void namesThatLookAlikeAreShownDifferently() {
    assertThat(VisibleText.show("al ice")).isEqualTo("al ice");
    assertThat(VisibleText.show("alice ")).isEqualTo("\"alice \"");
    assertThat(VisibleText.show("al\u200bice")).isEqualTo("\"al\\u200bice\"");
  }
}
