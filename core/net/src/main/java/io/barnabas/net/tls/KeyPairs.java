package io.barnabas.net.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;
import java.util.Collections;
import java.util.Map;

/**
 * Checks that each private key of a key store belongs to its certificate. The JDK does not: with
 * such a store, every handshake fails at the peer.
 */
final class KeyPairs {
  private static final Map<String, String> SIGNATURES =
      Map.of("EC", "SHA256withECDSA", "EdDSA", "EdDSA", "DSA", "SHA256withDSA");

  private KeyPairs() {}

  /** Throws if a key and its certificate are no pair. */
  static void check(KeyStore store, char[] password) throws GeneralSecurityException {
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)
          && store.getKey(alias, password) instanceof PrivateKey key
          && !arePair(key, store.getCertificate(alias).getPublicKey())) {
        throw new GeneralSecurityException(
            "the private key does not match its certificate, which must be the first of the chain");
      }
    }
  }

  private static boolean arePair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && certified instanceof RSAKey other) {
      return own.getModulus().equals(other.getModulus());
    }
    if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
      return false;
    }
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    // TLS does not sign with other kinds of keys, so it never uses such an entry and no check is
    // needed.
    return algorithm == null || verifies(algorithm, key, certified);
  }

  private static boolean verifies(String algorithm, PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(key);
    signer.update(certified.getEncoded());
    byte[] signature = signer.sign();
    Signature verifier = Signature.getInstance(algorithm);
    verifier.initVerify(certified);
    verifier.update(certified.getEncoded());
    try {
      return verifier.verify(signature);
    } catch (SignatureException e) {
      // A key of another curve makes a signature of another size.
      return false;
    }
  }
}
