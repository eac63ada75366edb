package io.barnabas.bench.client;

import io.barnabas.harness.RawSasl;
import java.io.IOException;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** A user that authenticates with SCRAM. */
public record ScramUser(String name, String password) {
  public static final String MECHANISM = "SCRAM-SHA-512";

  /** The value of {@code sasl.jaas.config}. */
  public String jaasConfig() {
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(ScramLoginModule.class.getName(), name, password);
  }

  /** Authenticates on a new connection. */
  void logIn(RawConnection connection) throws IOException {
    if (!RawSasl.acceptsScram(connection::call, name, password)) {
      throw new IOException("The broker refused the password of " + name);
    }
  }
}
