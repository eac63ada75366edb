package io.barnabas.console.access;

import io.barnabas.api.login.Credentials;
import io.barnabas.api.login.Login;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.api.login.SignInException;
import io.barnabas.api.login.SignInLimit;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Endpoint.Kind;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.net.http.Workers;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs users in and out, and admits requests. It only decides whether a request gets Kafka
 * clients. The cluster's ACLs then decide what these may do. Thread-safe.
 */
public final class AccessControl implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

  /**
   * The request header with which an idle browser page marks its polls, so that they do not extend
   * the session.
   */
  private static final String UNATTENDED_HEADER = "x-barnabas-unattended";

  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final Cluster cluster;
  private final AccessPolicy policy;
  private final Sessions sessions;
  private final ClientPool pool;
  private final SignInLimit attempts;
  private final Workers checks;
  private final Signal closed;

  /**
   * The session cookie's name. It includes the node ID, because browsers send a cookie to all ports
   * of a host, which may run several nodes.
   */
  private final String cookieName;

  private final Pattern cookie;

  public AccessControl(World world, Cluster cluster, AccessPolicy policy) {
    this.world = world;
    this.cluster = cluster;
    this.policy = policy;
    sessions = new Sessions(world);
    pool = new ClientPool(world);
    attempts = new SignInLimit(world.clock());
    checks = new Workers(world, "barnabas-console-sign-in", 2, 12, Workers.Stalled.STAYS);
    cookieName = "barnabas-session-" + cluster.nodeId().orElse(0);
    cookie = Pattern.compile("(?:^|[;,] *)" + cookieName + "=([\\w-]+)");
    closed = new Signal(world);
    world.threads().startVirtual("barnabas-console-sweep", this::sweep);
  }

  private void sweep() {
    while (closed.sleepUnlessClosed(SWEEP_NANOS)) {
      sessions.sweep();
      pool.sweep();
    }
  }

  /**
   * Returns whether the console accepts this name in a Host header. This prevents DNS rebinding, by
   * which a web page can make a browser send requests here under that page's own name.
   */
  public boolean acceptsHostName(String name) {
    return !name.isEmpty()
        && (policy.hostNames().contains(name)
            || Peer.isLoopbackName(name)
            || Peer.parseIpLiteral(name).isPresent());
  }

  /**
   * Converts a failed sign-in into an API error: 429 if attempts are rate-limited, otherwise 401.
   */
  public static ApiException refusal(SignInException reason) {
    return new ApiException(
        reason.isLimited() ? Code.TOO_MANY_REQUESTS : Code.SIGN_IN_REQUIRED,
        String.valueOf(reason.getMessage()));
  }

  /** Creates the object that authenticates and authorizes one HTTP request. */
  public Visit visit(Request request, Reply reply) {
    return new Visit(request, reply);
  }

  /**
   * The authentication and authorization of one HTTP request. Only the request's thread may use it.
   * Its methods throw an {@link ApiException} that tells the user what to do.
   */
  public final class Visit {
    private final Request request;
    private final Reply reply;
    private final Peer peer;
    private Optional<Login> login = Optional.empty();

    private Visit(Request request, Reply reply) {
      this.request = request;
      this.reply = reply;
      peer = Peer.of(request.peer(), request.localAddress(), request.head(), policy.hasTls());
    }

    /** How a user can sign in; empty if the cluster has no authentication. */
    public Optional<List<String>> signInMethods() {
      return cluster.authenticator().map(SaslLogins::methods);
    }

    /**
     * Returns the authenticated user's name. It is empty for anonymous requests, and before {@link
     * #identify} or {@link #signIn}.
     */
    public Optional<String> user() {
      return login.map(Login::user);
    }

    /**
     * Returns the key by which worker threads are shared fairly: the user's principal, or the
     * client's address if it is anonymous. Call it after {@link #identify}.
     */
    public String fairShareKey() {
      return user().map(name -> "User:" + name).orElseGet(peer::host);
    }

    /** Finds the user by the request's Authorization header or its cookie, if it has one. */
    public void identify() throws IOException {
      Optional<SaslLogins> authenticator = cluster.authenticator();
      if (authenticator.isEmpty()) {
        return;
      }
      requirePrivateConnection();
      Optional<String> header = request.head().header("authorization");
      Optional<String> id = sessionId();
      if (header.isPresent()) {
        try {
          login = Optional.of(check(authenticator.get(), Credentials.ofHeader(header.get())));
        } catch (SignInException e) {
          throw refusal(e);
        }
      } else if (id.isPresent()) {
        boolean isUnattended = request.head().header(UNATTENDED_HEADER).isPresent();
        login = isUnattended ? sessions.find(id.get()) : sessions.findAndTouch(id.get());
        if (login.isPresent() && !authenticator.get().isCurrent(login.get())) {
          renewOrEnd(authenticator.get(), id.get(), login.get());
        } else if (login.isPresent() && !authenticator.get().mayBeReused(login.get())) {
          askPluginAgain(authenticator.get(), id.get(), login.get());
        }
      }
    }

    private void renewOrEnd(SaslLogins authenticator, String sessionId, Login known)
        throws IOException {
      login = authenticate(authenticator, known.credentials());
      login.ifPresentOrElse(it -> sessions.renew(sessionId, it), () -> sessions.end(sessionId));
    }

    /**
     * Ends the session if the plug-in that accepted its user now refuses. Without an answer the
     * session goes on until the next check, as an authenticated Kafka connection does.
     */
    private void askPluginAgain(SaslLogins authenticator, String sessionId, Login known)
        throws IOException {
      // The page's other requests must not ask too, or a slow plug-in would occupy all workers.
      sessions.renew(sessionId, authenticator.postponeRecheck(known));
      try {
        renewOrEnd(authenticator, sessionId, known);
      } catch (ApiException e) {
        LOG.debug("A console session could not be checked again: {}", e.getMessage());
      }
    }

    /** Begins a session, and sets its cookie. */
    public void signIn(Credentials credentials) throws IOException {
      SaslLogins authenticator =
          cluster
              .authenticator()
              .orElseThrow(
                  () -> new ApiException(Code.BAD_REQUEST, "This cluster has no authentication."));
      requirePrivateConnection();
      login = Optional.of(check(authenticator, credentials));
      sessionId().ifPresent(sessions::end);
      setCookie(sessions.begin(login.get()));
    }

    public void signOut() {
      sessionId().ifPresent(sessions::end);
      setCookie("; Max-Age=0");
    }

    /**
     * Sets the session cookie. It has no Path attribute, so browsers send it only to the API, even
     * under a proxy's path prefix.
     */
    private void setCookie(String value) {
      String secure = peer.isEncrypted() ? "; Secure" : "";
      reply.addHeader(
          "Set-Cookie", cookieName + "=" + value + "; HttpOnly; SameSite=Strict" + secure);
    }

    private Optional<String> sessionId() {
      Matcher found = cookie.matcher(request.head().header("cookie").orElse(""));
      return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    }

    private void requirePrivateConnection() {
      if (!peer.isLocal() && !peer.isEncrypted() && !policy.allowsPlaintextSignIn()) {
        throw new ApiException(
            Code.FORBIDDEN,
            "The console takes no passwords over the network without TLS. Use https:// in"
                + " http.listener or console.http.listener, or set"
                + " console.plaintext.sign.in.enable=true behind a proxy that has TLS.");
      }
    }

    private Login check(SaslLogins authenticator, Credentials credentials) throws IOException {
      // Check the rate limit before queueing, so that a client with no attempts left cannot fill
      // the workers' queue.
      attempts.chargeAttempt(peer.address(), credentials);
      attempts.refund(peer.address(), credentials);
      List<Login> accepted = new ArrayList<>();
      runOnSignInWorker(() -> {
        attempts.chargeAttempt(peer.address(), credentials);
        authenticator.authenticate(credentials, peer.address()).ifPresent(accepted::add);
        if (!accepted.isEmpty()) {
          attempts.refund(peer.address(), credentials);
        }
      });
      if (accepted.isEmpty()) {
        throw new ApiException(
            Code.SIGN_IN_REQUIRED,
            credentials instanceof Credentials.Token
                ? "The token is not valid, or has expired."
                : "The user name or the password is wrong.");
      }
      return accepted.getFirst();
    }

    private Optional<Login> authenticate(SaslLogins authenticator, Credentials credentials)
        throws IOException {
      List<Login> accepted = new ArrayList<>();
      try {
        runOnSignInWorker(
            () -> authenticator.authenticate(credentials, peer.address()).ifPresent(accepted::add));
      } catch (SignInException e) {
        throw refusal(e);
      }
      return accepted.stream().findFirst();
    }

    private void runOnSignInWorker(Workers.Task task) throws IOException {
      if (!checks.run(peer.host(), reply, task)) {
        throw new ApiException(Code.UNAVAILABLE, "Too many sign-ins are running. Try again.");
      }
    }

    /**
     * Throws unless the request may use endpoints of this kind. Call it after {@link #identify}.
     */
    public void require(Kind kind) {
      if (login.isPresent()) {
        return;
      }
      if (cluster.authenticator().isPresent()) {
        throw new ApiException(Code.SIGN_IN_REQUIRED, "Sign in with a user of the cluster.");
      }
      if (!peer.isLocal() && !policy.anonymousKinds().contains(kind)) {
        throw new ApiException(Code.FORBIDDEN, anonymousRefusal(kind));
      }
    }

    private String anonymousRefusal(Kind kind) {
      String value = kind.name().toLowerCase(Locale.ROOT);
      boolean isPublishedPort =
          !peer.address().isLoopbackAddress() && Peer.isLoopbackName(request.head().hostName());
      String rule =
          "This cluster has no authentication, so the console serves "
              + (kind == Kind.STATE ? "its pages" : value)
              + " only to a browser on the node's own machine";
      if (isPublishedPort) {
        return rule
            + ". A container's host does not count. Start the container with --env"
            + " KAFKA_CONSOLE_ANONYMOUS_ACCESS=changes to allow everything to everyone that"
            + " reaches its port, or with =records to allow only reading.";
      }
      return rule
          + ", at localhost. Enable authentication, or set console.anonymous.access="
          + value
          + " to open this to everyone on the network.";
    }

    /** Clients for a request that {@link #require} has admitted, to be closed by the caller. */
    public RequestCaller caller() {
      return new RequestCaller(world, pool, user(), () -> cluster.route(login, peer));
    }
  }

  /**
   * Stops the periodic cleanup and closes the idle Kafka clients. Clients in use stay open, because
   * the process is about to end.
   */
  @Override
  public void close() {
    closed.close();
    pool.closeIdle();
  }
}
