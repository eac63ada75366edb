package io.barnabas.security.credentials;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.net.sasl.DelegationCredential;
import io.barnabas.net.sasl.ScramCredentials;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.ScramCredential;

/** The SCRAM credentials in the cluster metadata. Thread-safe. */
public final class StoredCredentials implements ScramCredentials {
  /** Empty until this node has the cluster metadata. */
  private volatile Optional<Supplier<ClusterImage>> image = Optional.empty();

  /** Empty on a node without the secret key of delegation tokens. */
  private volatile Optional<TokenCredentials> delegations = Optional.empty();

  /**
   * Lets clients authenticate with delegation tokens, too. Must be called before {@link #follow}.
   */
  public void accept(TokenCredentials tokens) {
    delegations = Optional.of(tokens);
  }

  /** Starts reading SCRAM credentials from the supplied current metadata image. */
  public void follow(Supplier<ClusterImage> newest) {
    image = Optional.of(newest);
  }

  @Override
  public boolean areLoaded() {
    return image.isPresent();
  }

  @Override
  public Optional<ScramCredential> find(String mechanism, String user) {
    ScramUser wanted = new ScramUser(user, ScramMechanism.fromMechanismName(mechanism));
    return image
        .flatMap(
            newest -> Optional.ofNullable(newest.get().security().scramCredentials().get(wanted)))
        .map(StoredCredentials::credential);
  }

  @Override
  public Optional<DelegationCredential> findDelegation(String mechanism, String tokenId) {
    ScramUser wanted = new ScramUser(tokenId, ScramMechanism.fromMechanismName(mechanism));
    return delegations.flatMap(tokens -> tokens.find(wanted));
  }

  public static ScramCredential credential(StoredScramCredential stored) {
    return new ScramCredential(
        stored.salt(), stored.storedKey(), stored.serverKey(), stored.iterations());
  }
}
