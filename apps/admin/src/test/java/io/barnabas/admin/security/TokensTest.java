package io.barnabas.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.junit.jupiter.api.Test;

class TokensTest {
  private final List<String> expired = new ArrayList<>();

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  private static DelegationToken token(String id, String owner, String requester) {
    return new DelegationToken(
        new TokenInformation(id, user(owner), user(requester), List.of(user("bob")), 0, 1, 1),
        id.getBytes(StandardCharsets.UTF_8));
  }

  /** An admin client that describes these tokens, and notes the HMACs that it ends at once. */
  private Admin admin(KafkaFuture<?> described) {
    return (Admin)
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(),
            new Class<?>[] {Admin.class},
            (_, method, arguments) -> {
              Constructor<?> result =
                  method.getReturnType().getDeclaredConstructor(KafkaFuture.class);
              result.setAccessible(true);
              if (arguments[0] instanceof byte[] hmac) {
                assertThat(((ExpireDelegationTokenOptions) arguments[1]).expiryTimePeriodMs())
                    .isNegative();
                expired.add(new String(hmac, StandardCharsets.UTF_8));
                return result.newInstance(KafkaFuture.completedFuture(0L));
              }
              return result.newInstance(described);
            });
  }

  private Admin refusing(Errors error) {
    KafkaFutureImpl<Object> failed = new KafkaFutureImpl<>();
    failed.completeExceptionally(error.exception());
    return admin(failed);
  }

  @Test
  void theTokensThatAUserOwnsOrHasAskedForEnd() {
    List<DelegationToken> tokens =
        List.of(
            token("owned", "bob", "al"), token("asked", "al", "bob"), token("other", "al", "al"));
    assertThat(Tokens.expireAllOf(admin(KafkaFuture.completedFuture(tokens)), "bob"))
        .contains(List.of("owned", "asked"));
    assertThat(expired).containsExactly("owned", "asked");
  }

  @Test
  void usersCanBeDeletedWhereNoTokensAreShown() {
    assertThat(Tokens.expireAllOf(refusing(Errors.DELEGATION_TOKEN_AUTH_DISABLED), "bob"))
        .contains(List.of());
    assertThat(Tokens.expireAllOf(refusing(Errors.UNSUPPORTED_VERSION), "bob")).contains(List.of());
    assertThat(Tokens.expireAllOf(refusing(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED), "bob"))
        .isEmpty();
  }
}
