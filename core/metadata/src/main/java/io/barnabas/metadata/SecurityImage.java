package io.barnabas.metadata;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The security part of the cluster metadata: ACLs, quotas, SCRAM credentials and delegation tokens.
 *
 * @param aclIndex the same ACLs, indexed for the authorizer
 * @param delegationTokens the tokens by ID; an expired token stays until the controller removes it
 * @param hadDelegationTokens whether the cluster has ever had a delegation token
 */
public record SecurityImage(
    PMap<Uuid, AclBinding> acls,
    AclIndex aclIndex,
    PMap<ClientQuotaEntity, PMap<String, Double>> quotas,
    PMap<MetadataRecord.ScramUser, StoredScramCredential> scramCredentials,
    PMap<String, DelegationTokenImage> delegationTokens,
    boolean hadDelegationTokens) {

  public static final SecurityImage EMPTY =
      new SecurityImage(
          HashTreePMap.empty(),
          AclIndex.EMPTY,
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          false);

  public boolean hasAcl(AclBinding acl) {
    return aclIndex.rules(acl.pattern(), acl.entry().principal()).contains(acl);
  }

  /**
   * Returns the ACLs that match a filter, with their IDs. A filter that names one resource pattern
   * and one principal is looked up in the index; any other visits all ACLs.
   */
  public Stream<Map.Entry<Uuid, AclBinding>> aclsMatching(AclBindingFilter filter) {
    ResourcePatternFilter resource = filter.patternFilter();
    String principal = filter.entryFilter().principal();
    Map<Uuid, AclBinding> candidates =
        principal != null && resource.matchesAtMostOne() && resource.patternType().isSpecific()
            ? aclIndex.rulesById(
                new ResourcePattern(
                    resource.resourceType(), resource.name(), resource.patternType()),
                principal)
            : acls;
    return candidates.entrySet().stream().filter(acl -> filter.matches(acl.getValue()));
  }

  public SecurityImage with(MetadataRecord.AclAdded record) {
    SecurityImage without = with(new MetadataRecord.AclRemoved(record.id()));
    return new SecurityImage(
        without.acls.plus(record.id(), record.binding()),
        without.aclIndex.plus(record.id(), record.binding()),
        quotas,
        scramCredentials,
        delegationTokens,
        hadDelegationTokens);
  }

  public SecurityImage with(MetadataRecord.AclRemoved record) {
    AclBinding removed = acls.get(record.id());
    return removed == null
        ? this
        : new SecurityImage(
            acls.minus(record.id()),
            aclIndex.minus(record.id(), removed),
            quotas,
            scramCredentials,
            delegationTokens,
            hadDelegationTokens);
  }

  public SecurityImage with(MetadataRecord.QuotaChanged record) {
    PMap<String, Double> found = quotas.get(record.entity());
    PMap<String, Double> before = found == null ? HashTreePMap.empty() : found;
    PMap<String, Double> after =
        record
            .value()
            .map(value -> before.plus(record.key(), value))
            .orElseGet(() -> before.minus(record.key()));
    return new SecurityImage(
        acls,
        aclIndex,
        after.isEmpty() ? quotas.minus(record.entity()) : quotas.plus(record.entity(), after),
        scramCredentials,
        delegationTokens,
        hadDelegationTokens);
  }

  public SecurityImage with(MetadataRecord.ScramCredentialChanged record) {
    return new SecurityImage(
        acls,
        aclIndex,
        quotas,
        record
            .credential()
            .map(credential -> scramCredentials.plus(record.user(), credential))
            .orElseGet(() -> scramCredentials.minus(record.user())),
        delegationTokens,
        hadDelegationTokens);
  }

  public SecurityImage with(MetadataRecord.DelegationTokenChanged record) {
    return withDelegationTokens(
        record
            .token()
            .map(token -> delegationTokens.plus(record.id(), token))
            .orElseGet(() -> delegationTokens.minus(record.id())));
  }

  /**
   * Returns a copy with these delegation tokens, which also records that the cluster has had
   * tokens.
   */
  SecurityImage withDelegationTokens(PMap<String, DelegationTokenImage> tokens) {
    return new SecurityImage(acls, aclIndex, quotas, scramCredentials, tokens, true);
  }

  /**
   * Returns the metadata record that would recreate an existing delegation token; null if no token
   * has this ID.
   */
  @Nullable MetadataRecord delegationTokenRecord(String id) {
    DelegationTokenImage token = delegationTokens.get(id);
    return token == null ? null : new MetadataRecord.DelegationTokenChanged(id, Optional.of(token));
  }

  /**
   * Returns the metadata record that would recreate an existing ACL; null if no ACL has this ID.
   */
  @Nullable MetadataRecord aclRecord(Uuid id) {
    AclBinding binding = acls.get(id);
    return binding == null ? null : new MetadataRecord.AclAdded(id, binding);
  }

  /**
   * Returns the metadata record that would recreate an existing quota; null if there is no such
   * quota.
   */
  @Nullable MetadataRecord quotaRecord(ClientQuotaEntity entity, String key) {
    PMap<String, Double> found = quotas.get(entity);
    Double value = found == null ? null : found.get(key);
    return value == null ? null : new MetadataRecord.QuotaChanged(entity, key, Optional.of(value));
  }

  /**
   * Returns the metadata record that would recreate an existing SCRAM credential; null if there is
   * no such credential.
   */
  @Nullable MetadataRecord credentialRecord(MetadataRecord.ScramUser user) {
    StoredScramCredential credential = scramCredentials.get(user);
    return credential == null
        ? null
        : new MetadataRecord.ScramCredentialChanged(user, Optional.of(credential));
  }

  /** The stored form of a password (RFC 5802). Immutable: arrays are copied in and out. */
  public static final class StoredScramCredential {
    private final byte[] salt;
    private final byte[] storedKey;
    private final byte[] serverKey;
    private final int iterations;

    /**
     * Creates a credential from the values that were derived from the password.
     *
     * @param iterations how often the password was hashed
     */
    public StoredScramCredential(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {
      this.salt = salt.clone();
      this.storedKey = storedKey.clone();
      this.serverKey = serverKey.clone();
      this.iterations = iterations;
    }

    /** The random bytes that were hashed with the password. */
    public byte[] salt() {
      return salt.clone();
    }

    /** Returns SCRAM's StoredKey, with which the server verifies the client's proof. */
    public byte[] storedKey() {
      return storedKey.clone();
    }

    /** Returns SCRAM's ServerKey, with which the server authenticates itself to the client. */
    public byte[] serverKey() {
      return serverKey.clone();
    }

    public int iterations() {
      return iterations;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof StoredScramCredential that
          && iterations == that.iterations
          && Arrays.equals(salt, that.salt)
          && Arrays.equals(storedKey, that.storedKey)
          && Arrays.equals(serverKey, that.serverKey);
    }

    @Override
    public int hashCode() {
      return 31 * Arrays.hashCode(salt) + iterations;
    }

    /** Omits the salt and the keys, which would help to guess the password. */
    @Override
    public String toString() {
      return "StoredScramCredential[iterations=%s]".formatted(iterations);
    }
  }
}
