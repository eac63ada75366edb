package io.barnabas.security.controller;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager that delegates to the most recently loaded keys, because Ratis accepts its key
 * manager only once. A handshake during a reload may get a key and a certificate that do not match;
 * it fails, and the quorum reconnects. Thread-safe.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
  private final Supplier<X509ExtendedKeyManager> newest;

  ReloadingKeyManager(Supplier<X509ExtendedKeyManager> newest) {
    this.newest = newest;
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return newest.get().getClientAliases(type, issuers);
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return newest.get().chooseClientAlias(types, issuers, socket);
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return newest.get().chooseEngineClientAlias(types, issuers, engine);
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return newest.get().getServerAliases(type, issuers);
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return newest.get().chooseServerAlias(type, issuers, socket);
  }

  @Override
  public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
    return newest.get().chooseEngineServerAlias(type, issuers, engine);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return newest.get().getCertificateChain(alias);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return newest.get().getPrivateKey(alias);
  }
}
