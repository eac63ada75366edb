package io.barnabas.security.credentials;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.world.Randomness;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/** The SCRAM users that a new cluster begins with, so that its first client can authenticate. */
public final class InitialUsers {
  private static final int ITERATIONS = 4096;
  private static final int SALT_BYTES = 20;

  private InitialUsers() {}

  /**
   * Credentials of these users, each for all mechanisms; none if the cluster is not new.
   *
   * @param passwords by user name
   */
  public static List<MetadataRecord> records(
      ClusterImage image, Map<String, Password> passwords, Randomness randomness) {
    List<MetadataRecord> records = new ArrayList<>();
    if (image.lastBrokerEpoch() == 0) {
      for (ScramMechanism mechanism :
          List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
        passwords.forEach((user, password) ->
            records.add(
                new MetadataRecord.ScramCredentialChanged(
                    new ScramUser(user, mechanism),
                    Optional.of(credential(mechanism, password, randomness)))));
      }
    }
    return records;
  }

  /** The stored form of a password, with a new salt. */
  public static StoredScramCredential credential(
      ScramMechanism mechanism, Password password, Randomness randomness) {
    byte[] salt = new byte[SALT_BYTES];
    randomness.nextBytes(salt);
    try {
      ScramFormatter formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism.mechanismName()));
      byte[] salted = formatter.saltedPassword(password.value(), salt, ITERATIONS);
      byte[] storedKey = formatter.storedKey(formatter.clientKey(salted));
      return new StoredScramCredential(salt, storedKey, formatter.serverKey(salted), ITERATIONS);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Each JDK has the digests of SCRAM", e);
    }
  }
}
