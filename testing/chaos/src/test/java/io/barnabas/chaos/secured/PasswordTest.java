package io.barnabas.chaos.secured;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Which authentications overlap a change of their password. */
class PasswordTest {
  private final Password password = new Password(User.WRITER);

  @Test
  void anAuthenticationThatBeginsBeforeTheEndOfAChangeOverlapsIt() {
    Password.Mark before = password.mark();
    password.beginChange();
    Password.Mark during = password.mark();
    assertThat(password.wasChangingSince(before)).isTrue();
    assertThat(password.wasChangingSince(during)).isTrue();
    password.endChange();
    assertThat(password.wasChangingSince(before)).isTrue();
    assertThat(password.wasChangingSince(during)).isTrue();
  }

  @Test
  void anAuthenticationBeforeOrAfterAChangeDoesNot() {
    assertThat(password.wasChangingSince(password.mark())).isFalse();
    password.beginChange();
    password.endChange();
    assertThat(password.wasChangingSince(password.mark())).isFalse();
  }
}
