package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/**
 * Sets and removes users' SCRAM credentials. Each user is decided separately. One request changes
 * at most one credential of a user.
 */
public record AlterScramCredentials(List<Upsertion> upsertions, List<ScramUser> deletions)
    implements Command<List<AlterScramCredentials.UserResult>> {
  public AlterScramCredentials {
    upsertions = List.copyOf(upsertions);
    deletions = List.copyOf(deletions);
  }

  @Override
  public Decision<List<UserResult>> decide(ClusterImage image, long nowMs) {
    Map<String, ApiException> refused = new LinkedHashMap<>();
    Map<String, MetadataRecord> changes = new LinkedHashMap<>();
    for (ScramUser deletion : deletions) {
      alter(deletion.name(), refused, changes, () -> delete(image, deletion));
    }
    for (Upsertion upsertion : upsertions) {
      alter(upsertion.user().name(), refused, changes, () -> upsert(upsertion));
    }
    List<UserResult> results = new ArrayList<>();
    changes.keySet().forEach(u -> results.add(new UserResult(u, Errors.NONE, Optional.empty())));
    refused.forEach((user, e) ->
        results.add(
            new UserResult(
                user, Errors.forException(e), Optional.ofNullable(ErrorMessages.messageOf(e)))));
    return new Decision<>(List.copyOf(changes.values()), results);
  }

  private interface Change {
    MetadataRecord decide();
  }

  private static void alter(
      String user,
      Map<String, ApiException> refused,
      Map<String, MetadataRecord> changes,
      Change change) {
    if (refused.containsKey(user)) {
      return;
    }
    try {
      if (changes.remove(user) != null) {
        throw new DuplicateResourceException(
            "A user credential cannot be altered twice in the same request");
      }
      changes.put(user, change.decide());
    } catch (ApiException e) {
      refused.put(user, e);
    }
  }

  private static MetadataRecord delete(ClusterImage image, ScramUser user) {
    check(user);
    if (!image.security().scramCredentials().containsKey(user)) {
      throw new ResourceNotFoundException(
          "Attempt to delete a user credential that does not exist");
    }
    return new MetadataRecord.ScramCredentialChanged(user, Optional.empty());
  }

  private static MetadataRecord upsert(Upsertion upsertion) {
    check(upsertion.user());
    if (upsertion.iterations() < mechanism(upsertion.user()).minIterations()) {
      throw new UnacceptableCredentialException("Too few iterations");
    }
    if (upsertion.iterations() > mechanism(upsertion.user()).maxIterations()) {
      throw new UnacceptableCredentialException("Too many iterations");
    }
    return new MetadataRecord.ScramCredentialChanged(
        upsertion.user(), Optional.of(upsertion.credential()));
  }

  private static void check(ScramUser user) {
    if (user.name().isEmpty()) {
      throw new UnacceptableCredentialException("Username must not be empty");
    }
    if (user.mechanism() == ScramMechanism.UNKNOWN) {
      throw new UnsupportedSaslMechanismException("Unknown SCRAM mechanism");
    }
  }

  private static org.apache.kafka.common.security.scram.internals.ScramMechanism mechanism(
      ScramUser user) {
    return org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
        user.mechanism().mechanismName());
  }

  /**
   * A SCRAM credential to create or replace.
   *
   * @param iterations the number of hash iterations of the salted password
   */
  public record Upsertion(ScramUser user, int iterations, Secret salt, Secret saltedPassword) {

    /** The stored form of the credential, which does not reveal the password. */
    StoredScramCredential credential() {
      try {
        ScramFormatter formatter = new ScramFormatter(mechanism(user));
        // No password could match a salted password of another length.
        int digestBytes = formatter.hash(new byte[0]).length;
        if (saltedPassword.bytes().length != digestBytes) {
          throw new UnacceptableCredentialException(
              "The salted password of %s must have %s bytes"
                  .formatted(user.mechanism().mechanismName(), digestBytes));
        }
        byte[] clientKey = formatter.clientKey(saltedPassword.bytes());
        return new StoredScramCredential(
            salt.bytes(),
            formatter.storedKey(clientKey),
            formatter.serverKey(saltedPassword.bytes()),
            iterations);
      } catch (GeneralSecurityException e) {
        throw new UnsupportedSaslMechanismException(
            "This node cannot compute " + user.mechanism().mechanismName(), e);
      }
    }
  }

  /** Bytes that are not to be printed. Immutable: copied in, and not given out. */
  public static final class Secret {
    private final byte[] bytes;

    public Secret(byte[] bytes) {
      this.bytes = bytes.clone();
    }

    byte[] bytes() {
      return bytes;
    }

    @Override
    public String toString() {
      return "[hidden]";
    }
  }

  /**
   * The result for one user.
   *
   * @param message why it was refused
   */
  public record UserResult(String user, Errors error, Optional<String> message) {}
}
