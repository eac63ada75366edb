package io.barnabas.schemas.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.login.Credentials;
import io.barnabas.api.login.Login;
import io.barnabas.api.login.SignInException;
import io.barnabas.api.login.SignInLimit;
import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.net.http.Workers;
import io.barnabas.net.tls.TlsException;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Finds the principal of an HTTP request. Clients send their password with each request, and
 * checking it takes milliseconds, so accepted ones are remembered until they change. Thread-safe.
 */
final class HttpLogins {
  private static final int MAX_REMEMBERED = 512;

  private final HttpAccess http;
  private final SignInLimit attempts;
  private final Workers checks;
  private final Mutex lock = new Mutex();

  /**
   * The accepted logins by the SHA-256 of their Authorization header, so that lookup times reveal
   * nothing about a secret. Guarded by the lock.
   */
  private final LinkedHashMap<ByteBuffer, Login> accepted = new LinkedHashMap<>();

  /**
   * For each connection, the SHA-256 of the Authorization header of its last accepted request.
   * Guarded by the lock.
   */
  private final LinkedHashMap<InetSocketAddress, ByteBuffer> ofConnections = new LinkedHashMap<>();

  HttpLogins(World world, HttpAccess http) {
    this.http = http;
    attempts = new SignInLimit(world.clock());
    checks = new Workers(world, "barnabas-schemas-sign-in", 2, 128, Workers.Stalled.STAYS);
  }

  /**
   * Returns the client with the principal of its Authorization header or its certificate. Throws a
   * {@link RestException} if authentication fails, or is required and missing.
   */
  Client authenticate(Client anonymous, Request request, Reply reply) throws IOException {
    Optional<String> header = request.head().header("authorization");
    boolean takesLogins = !http.logins().listeners().isEmpty();
    if (takesLogins && http.needsTls() && !request.peer().isLoopbackAddress()) {
      throw ErrorCode.DENIED.because(
          "The cluster takes passwords only over TLS. Use https in schema.registry.listener, or set"
              + " schema.registry.plaintext.sign.in.enable=true behind a proxy that has TLS.");
    }
    Client ofCertificate;
    try {
      if (header.isPresent() && takesLogins) {
        Login login = login(header.get(), request, reply);
        Client sender = anonymous.withOrigin(http.origin(/* hasLogin= */ true));
        return login.built().isPresent()
            ? sender.withPrincipal(login.built().get())
            : sender.withPrincipal(login.principal());
      }
      ofCertificate = withCertificate(anonymous, request);
    } catch (SignInException e) {
      throw (e.isLimited() ? ErrorCode.TOO_MANY_REQUESTS : ErrorCode.UNAUTHENTICATED)
          .because("%s", String.valueOf(e.getMessage()));
    }
    if (ofCertificate.principal().equals(KafkaPrincipal.ANONYMOUS)
        && http.needsAuthentication().getAsBoolean()) {
      throw takesLogins
          ? ErrorCode.UNAUTHENTICATED.because(
              "Authenticate as a user of the cluster, with a password or a bearer token.")
          : ErrorCode.UNAUTHENTICATED.because(
              "Present a client certificate. For that the node needs https in"
                  + " schema.registry.listener, and listener.name.https.ssl.client.auth.");
    }
    return ofCertificate.withOrigin(http.origin(/* hasLogin= */ false));
  }

  private Client withCertificate(Client anonymous, Request request) throws IOException {
    Optional<BuiltPrincipal> built =
        request
            .sessionWithCertificate()
            .flatMap(session -> http.logins().buildPrincipal(session, request.peer()));
    try {
      return built.isPresent()
          ? anonymous.withPrincipal(built.get())
          : anonymous.withPrincipal(request.principal());
    } catch (TlsException e) {
      throw ErrorCode.UNAUTHENTICATED.because(
          "The client is refused: %s.", String.valueOf(e.getMessage()));
    }
  }

  private Login login(String header, Request request, Reply reply) throws IOException {
    ByteBuffer key = digest(header);
    // Only a connection that repeats its last accepted header skips the rate limit, so that a
    // proxy's clients cannot guess passwords through it.
    boolean goesOn = lock.locked(() -> key.equals(ofConnections.remove(request.remoteAddress())));
    Credentials credentials = Credentials.ofHeader(header);
    if (!goesOn) {
      // Check the rate limit even for cached logins, or a cached password could be guessed without
      // limit.
      attempts.chargeAttempt(request.peer(), credentials);
      attempts.refund(request.peer(), credentials);
    }
    Optional<Login> known =
        lock.locked(() -> Optional.ofNullable(accepted.get(key)))
            .filter(http.logins()::mayBeReused);
    List<Login> found = new ArrayList<>(known.stream().toList());
    if (found.isEmpty()
        && !checks.run(
            request.peer().getHostAddress(),
            reply,
            () -> found.add(check(credentials, request.peer())))) {
      throw ErrorCode.UNAVAILABLE.because("Too many sign-ins are running. Try again.");
    }
    lock.runLocked(() -> {
      remember(accepted, key, found.getFirst());
      remember(ofConnections, request.remoteAddress(), key);
    });
    return found.getFirst();
  }

  private static <K, V> void remember(SequencedMap<K, V> recent, K key, V value) {
    recent.putLast(key, value);
    if (recent.size() > MAX_REMEMBERED) {
      recent.pollFirstEntry();
    }
  }

  private Login check(Credentials credentials, InetAddress peer) {
    attempts.chargeAttempt(peer, credentials);
    Login login =
        http.logins()
            .authenticate(credentials, peer)
            .orElseThrow(() ->
                SignInException.invalid("The password or the token is wrong, or has expired."));
    attempts.refund(peer, credentials);
    return login;
  }

  private static ByteBuffer digest(String header) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(header.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Each JDK has SHA-256", e);
    }
  }
}
