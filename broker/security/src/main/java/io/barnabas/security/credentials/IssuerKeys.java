package io.barnabas.security.credentials;

import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.TokenKeys;
import io.barnabas.net.sasl.TokenSettings;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of all issuers whose tokens clients may authenticate with. Thread-safe. */
public final class IssuerKeys implements AutoCloseable {
  private final Map<TokenSettings.Keys, TokenKeys> all = new LinkedHashMap<>();

  /**
   * Creates one key source for each distinct JWKS configuration in the settings. Listeners with the
   * same configuration share it.
   */
  public IssuerKeys(World world, NodeSettings settings) {
    SecuritySettings security = SecuritySettings.of(settings);
    Stream.concat(
            security.mechanisms(),
            security.controller().sasl().stream().flatMap(sasl -> sasl.mechanisms().stream()))
        .map(SaslSettings.Mechanism::tokens)
        .flatMap(Optional::stream)
        .forEach(tokens -> all.computeIfAbsent(tokens.keys(), keys -> new TokenKeys(world, keys)));
  }

  /** Starts loading the keys of all issuers. */
  public IssuerKeys start() {
    all.values().forEach(TokenKeys::start);
    return this;
  }

  /** Returns the key source for one JWKS configuration, which must be that of a listener. */
  public TokenKeys at(TokenSettings.Keys settings) {
    TokenKeys keys = all.get(settings);
    if (keys == null) {
      throw new IllegalArgumentException("No listener has the " + settings);
    }
    return keys;
  }

  @Override
  public void close() {
    all.values().forEach(TokenKeys::close);
  }
}
