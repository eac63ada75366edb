package io.barnabas.plugins;

import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.utils.Bytes;

/**
 * Runs the principal builder of one listener. It remembers the principals of nodes, so that they
 * can connect again while the builder fails. Thread-safe.
 */
final class PrincipalAdapter implements PrincipalPlugin {
  private static final int MAX_REMEMBERED = 256;

  /**
   * How long a known node waits for the builder, which is well below the timeouts between nodes.
   */
  private static final long NODE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final World world;
  private final BuilderFactory builders;
  private final PluginCalls calls;
  private final NodeSettings settings;
  private final Predicate<KafkaPrincipal> mayBeNode;
  private final Mutex lock = new Mutex();

  /**
   * The builder's latest principal for each client that may be a node, oldest first. Guarded by
   * lock.
   */
  private final LinkedHashMap<Proof, BuiltPrincipal> ofNodes = new LinkedHashMap<>();

  /** What a client has proved in its authentication, and from where. */
  private record Proof(
      String host, List<Certificate> certificates, Optional<String> mechanismAndUser) {}

  /** The builder's verdict: a principal, or the reason why it refuses the client. */
  private record Verdict(Optional<BuiltPrincipal> principal, String refusal) {}

  PrincipalAdapter(
      World world,
      BuilderFactory builders,
      PluginCalls calls,
      NodeSettings settings,
      Predicate<KafkaPrincipal> mayBeNode) {
    this.world = world;
    this.builders = builders;
    this.calls = calls;
    this.settings = settings;
    this.mayBeNode = mayBeNode;
  }

  @Override
  public BuiltPrincipal build(Client client, Optional<SSLSession> tls, Optional<SaslServer> sasl) {
    var proof =
        new Proof(
            client.host(),
            certificates(tls),
            sasl.map(server -> server.getMechanismName() + " " + server.getAuthorizationID()));
    boolean hasToken = client.principal().tokenAuthenticated();
    AuthenticationContext context = context(client, tls, sasl);
    CompletableFuture<Verdict> asked =
        calls
            .submit(
                calls.timeoutNanos(),
                () -> builders.withNewBuilder(builder -> ask(builder, context, hasToken)))
            .thenApply(verdict -> hasToken ? verdict : remember(proof, verdict));
    Optional<BuiltPrincipal> known =
        lock.locked(() -> Optional.ofNullable(hasToken ? null : ofNodes.get(proof)));
    Verdict verdict =
        known.isPresent()
            ? new Signal(world).await(asked, NODE_WAIT_NANOS).orElse(new Verdict(known, ""))
            : PluginCalls.await(asked);
    return verdict.principal().orElseThrow(() -> new AuthenticationException(verdict.refusal()));
  }

  private Verdict ask(
      KafkaPrincipalBuilder builder, AuthenticationContext context, boolean hasToken) {
    KafkaPrincipal original;
    try {
      original = Objects.requireNonNull(builder.build(context), "no principal");
    } catch (AuthenticationException e) {
      return new Verdict(Optional.empty(), String.valueOf(e.getMessage()));
    }
    if (hasToken) {
      original.tokenAuthenticated(true);
    }
    var plain =
        new KafkaPrincipal(
            original.getPrincipalType(), original.getName(), original.tokenAuthenticated());
    byte[] serialized =
        settings.cluster().hasQuorum()
            ? Objects.requireNonNull(builder.serialize(original), "no serialized principal")
            : Bytes.EMPTY;
    return new Verdict(
        Optional.of(new BuiltPrincipal(plain, Optional.of(original), Bytes.wrap(serialized))), "");
  }

  private Verdict remember(Proof proof, Verdict verdict) {
    Optional<BuiltPrincipal> ofNode =
        verdict.principal().filter(built -> mayBeNode.test(built.plain()));
    lock.runLocked(() -> {
      ofNodes.remove(proof);
      ofNode.ifPresent(built -> ofNodes.put(proof, built));
      if (ofNodes.size() > MAX_REMEMBERED) {
        ofNodes.pollFirstEntry();
      }
    });
    return verdict;
  }

  private static List<Certificate> certificates(Optional<SSLSession> tls) {
    try {
      return tls.isPresent() ? List.of(tls.get().getPeerCertificates()) : List.of();
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  private AuthenticationContext context(
      Client client, Optional<SSLSession> tls, Optional<SaslServer> sasl) {
    InetAddress address = RequestContexts.address(client);
    String listener = client.listenerName();
    if (sasl.isPresent()) {
      SecurityProtocol protocol =
          RequestContexts.protocol(settings, listener).orElse(SecurityProtocol.SASL_PLAINTEXT);
      return new SaslAuthenticationContext(sasl.get(), protocol, address, listener, tls);
    }
    return tls.isPresent()
        ? new SslAuthenticationContext(tls.get(), address, listener)
        : new PlaintextAuthenticationContext(address, listener);
  }
}
