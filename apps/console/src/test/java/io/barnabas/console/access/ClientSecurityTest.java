package io.barnabas.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.login.Credentials;
import io.barnabas.api.login.Login;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;

class ClientSecurityTest {
  private static final int[] LETTERS = "a1n \"'\\;=\n\r\t/*#$é😀".codePoints().toArray();

  private static String text(Random random) {
    int[] chosen =
        random.ints(1 + random.nextInt(12), 0, LETTERS.length).map(i -> LETTERS[i]).toArray();
    return new String(chosen, 0, chosen.length);
  }

  @Test
  void noNameOrPasswordAddsAnOptionOrAModuleToTheClientsSettings() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      String user = text(random);
      String password = text(random);
      Credentials given = new Credentials.UserPassword(user, new Password(password));
      Login login = new Login(user, given, "L", "PLAIN", Optional.empty(), OptionalLong.empty());
      String jaas = Objects.requireNonNull(ClientSecurity.sasl(login).get("sasl.jaas.config"));
      JaasContext read =
          JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(jaas)));
      assertThat(read.configurationEntries())
          .singleElement()
          .extracting(entry -> Map.<String, Object>copyOf(entry.getOptions()))
          .isEqualTo(Map.of("username", user, "password", password));
    }
  }
}
