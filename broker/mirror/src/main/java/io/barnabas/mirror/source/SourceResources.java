package io.barnabas.mirror.source;

import io.barnabas.metadata.MirrorSource;
import io.barnabas.net.sasl.KerberosIdentity;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * What all mirrors share on a node: the memory for responses, and the secrets that its operator has
 * provided. Thread-safe.
 */
public final class SourceResources {
  /** How long resolved secrets are cached, and so how soon a changed secret is noticed. */
  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final NodeSettings node;
  private final Optional<KerberosIdentity> kerberos;
  private final ResponseMemory memory = ResponseMemory.ofNode();
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock.
  private final Map<MirrorSource, Supplier<MirrorSource>> recent = new HashMap<>();
  private long clearedNanos;

  /**
   * Creates the shared resources from the settings at the node's start, which no request can
   * change.
   */
  public SourceResources(World world, NodeSettings node, Optional<KerberosIdentity> kerberos) {
    this.kerberos = kerberos;
    this.world = world;
    this.node = node;
    clearedNanos = world.clock().nanoTime();
  }

  /**
   * Validates a source's settings and creates a connector for it, without connecting yet. The
   * source's references to config providers must already be {@link #withSecretsResolved}.
   */
  public SourceConnector open(MirrorSource resolved) {
    SourceSettings settings = new SourceSettings(resolved.settings(), () -> kerberosFor(resolved));
    return SourceConnector.of(world, resolved.bootstrapServers(), settings, memory.ofSource());
  }

  /**
   * Returns the node's Kerberos credentials, if its settings allow them for the source. A request
   * chooses the source, so it could otherwise read any cluster that the principal may read.
   */
  private KerberosIdentity kerberosFor(MirrorSource source) {
    if (kerberos.isEmpty() || !isListed(source, MirrorSettings.KERBEROS_SOURCES)) {
      throw new InvalidConfigurationException(
          ("For Kerberos, node %s needs mirror.kerberos.jaas.config, and each of the source's"
                  + " addresses in %s.")
              .formatted(node.nodeId(), MirrorSettings.KERBEROS_SOURCES.name()));
    }
    return kerberos.get();
  }

  private boolean isListed(MirrorSource source, Setting<List<String>> addresses) {
    return Stream.of(source.bootstrapServers().split(",", -1))
        .map(String::strip)
        .allMatch(node.get(addresses)::contains);
  }

  /**
   * Checks that a source's references to config providers can be resolved and that its settings are
   * valid, and throws otherwise. Opens no connection.
   */
  public void check(MirrorSource stored) {
    var _ = open(resolve(stored));
  }

  /**
   * Returns the source with its references to config providers replaced by their recently read
   * values. The result contains secrets and must not be stored.
   *
   * @throws InvalidConfigurationException with a sentence that has no secret
   */
  public MirrorSource withSecretsResolved(MirrorSource stored) {
    if (!stored.hasReferences()) {
      return stored;
    }
    lock.lock();
    try {
      if (world.clock().nanoTime() - clearedNanos > KEEP_NANOS) {
        recent.clear();
        clearedNanos = world.clock().nanoTime();
      }
      return recent.computeIfAbsent(stored, this::resolveForCache).get();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Resolves a source's references, and returns a cacheable supplier of the result or the failure.
   * Failures are cached too, because a provider logs each.
   */
  private Supplier<MirrorSource> resolveForCache(MirrorSource stored) {
    try {
      MirrorSource resolved = resolve(stored);
      return () -> resolved;
    } catch (InvalidConfigurationException e) {
      return () -> {
        throw e;
      };
    }
  }

  private MirrorSource resolve(MirrorSource stored) {
    Map<String, String> settings = new HashMap<>(stored.settings());
    for (String name : stored.settings().keySet()) {
      Optional<String> provider = stored.providerOf(name);
      if (provider.isPresent()) {
        checkAllowed(stored, name, provider.get());
        settings.computeIfPresent(name, (_, reference) -> lookUp(name, provider.get(), reference));
      }
    }
    return new MirrorSource(stored.bootstrapServers(), settings);
  }

  /**
   * Throws unless the node's settings allow both the config provider and the source's addresses. A
   * request chooses these, so it could otherwise send a secret anywhere.
   */
  private void checkAllowed(MirrorSource stored, String name, String provider) {
    if (name.equals(SourceSettings.USERNAME)) {
      throw new InvalidConfigurationException(
          name
              + " cannot refer to a provider, because both clusters log it. Give the name itself.");
    }
    if (!node.get(MirrorSettings.PROVIDERS).contains(provider)) {
      throw new InvalidConfigurationException(
          "%s refers to a provider that is not in %s of node %s."
              .formatted(name, MirrorSettings.PROVIDERS.name(), node.nodeId()));
    }
    if (!isListed(stored, MirrorSettings.SOURCES)) {
      throw new InvalidConfigurationException(
          "%s refers to a provider, so each of the source's addresses must be in %s of node %s."
              .formatted(name, MirrorSettings.SOURCES.name(), node.nodeId()));
    }
  }

  private String lookUp(String name, String provider, String reference) {
    try {
      return node.resolvePlaceholder(provider, reference);
    } catch (SettingsException e) {
      throw new InvalidConfigurationException(
          "Node %s cannot resolve %s. %s".formatted(node.nodeId(), name, e.getMessage()), e);
    }
  }
}
