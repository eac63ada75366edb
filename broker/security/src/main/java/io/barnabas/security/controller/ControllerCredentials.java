package io.barnabas.security.controller;

import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.sasl.ScramCredentials;
import io.barnabas.security.credentials.InitialUsers;
import io.barnabas.security.credentials.StoredCredentials;
import io.barnabas.world.Randomness;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * The SCRAM users of the controller listener. The node's own user comes from its settings, because
 * the cluster metadata is unavailable until the quorum is connected. Other users are accepted once
 * the node has the metadata; delegation tokens never are. Thread-safe.
 */
final class ControllerCredentials implements ScramCredentials {
  private final SaslAccount self;
  private final Optional<ScramCredential> own;
  private final ScramCredentials stored;

  ControllerCredentials(SaslAccount self, ScramCredentials stored, Randomness randomness) {
    this.self = self;
    this.stored = stored;
    own =
        self instanceof SaslUser user && !user.mechanism().equals(SaslServers.PLAIN)
            ? Optional.of(scramCredential(user, randomness))
            : Optional.empty();
  }

  private static ScramCredential scramCredential(SaslUser user, Randomness randomness) {
    ScramMechanism mechanism = ScramMechanism.fromMechanismName(user.mechanism());
    return StoredCredentials.credential(
        InitialUsers.credential(mechanism, user.password(), randomness));
  }

  @Override
  public Optional<ScramCredential> find(String mechanism, String user) {
    return mechanism.equals(self.mechanism()) && self.userName().equals(Optional.of(user))
        ? own
        : stored.find(mechanism, user);
  }
}
