package io.barnabas.console.web;

import io.barnabas.api.login.Credentials;
import io.barnabas.console.access.AccessControl.Visit;
import io.barnabas.console.access.Cluster;
import io.barnabas.console.access.RequestCaller;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.Kind;
import io.barnabas.console.endpoint.Endpoint.NoInput;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.config.types.Password;

/** The endpoints that need no sign-in, for one request. */
record SessionEndpoints(Cluster cluster, Visit visit) {
  static final String PATH = "/session";

  /** A user and a password, or a token. */
  record SignIn(
      Optional<String> user, Optional<String> password, @Endpoint.LongText Optional<String> token) {
    Credentials credentials() {
      return token.isPresent()
          ? new Credentials.Token(new Password(token.get()))
          : new Credentials.UserPassword(user.orElse(""), new Password(password.orElse("")));
    }

    @Override
    public String toString() {
      return "a sign-in";
    }
  }

  /** The kinds of endpoints that this connection may use. ACLs apply besides. */
  record Allowed(boolean state, boolean records, boolean changes) {}

  /**
   * The sign-in state and the permissions of a connection, which the browser page requests first.
   *
   * @param node empty under {@code dev}
   * @param version empty unless the connection may read the cluster's state
   * @param methods how a user can sign in on this connection
   * @param refusal why something is not allowed, unless only a sign-in is missing
   */
  record Session(
      OptionalInt node,
      Optional<String> version,
      Optional<String> clusterId,
      boolean isDev,
      boolean isSignInRequired,
      Optional<String> user,
      List<String> methods,
      Allowed allowed,
      Optional<String> refusal) {}

  List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            PATH,
            "Tells which user is signed in, and what this connection may do.",
            NoInput.class,
            Session.class,
            (_, _) -> session(true)),
        Endpoint.post(
            PATH,
            "Signs in with a user and a password, or with a token, and sets the session's cookie.",
            SignIn.class,
            Session.class,
            (_, input) -> {
              visit.signIn(input.credentials());
              return session(false);
            }),
        Endpoint.delete(
            PATH,
            "Signs out.",
            NoInput.class,
            Session.class,
            (_, _) -> {
              visit.signOut();
              return session(false);
            }));
  }

  private Session session(boolean identifies) throws IOException {
    boolean isSignInRequired = false;
    List<String> methods = List.of();
    Set<Kind> allowed = EnumSet.noneOf(Kind.class);
    Optional<String> refusal = Optional.empty();
    try (RequestCaller caller = visit.caller()) {
      isSignInRequired = visit.signInMethods().isPresent();
      if (identifies) {
        visit.identify();
      }
      methods = visit.signInMethods().orElse(List.of());
      for (Kind kind : Kind.values()) {
        visit.require(kind);
        if (cluster.nodeId().isPresent()) {
          // Fails if the user can get no clients. Under dev, stopped nodes can still be restarted.
          var _ = caller.anyBroker();
        }
        allowed.add(kind);
      }
    } catch (ApiException e) {
      boolean lacksOnlySignIn = e.code() == Code.SIGN_IN_REQUIRED && !methods.isEmpty();
      refusal = lacksOnlySignIn ? Optional.empty() : Optional.ofNullable(e.getMessage());
    }
    String release = SessionEndpoints.class.getPackage().getImplementationVersion();
    return new Session(
        cluster.nodeId(),
        Optional.ofNullable(allowed.isEmpty() ? null : release),
        cluster.id(),
        cluster.nodeId().isEmpty(),
        isSignInRequired,
        visit.user(),
        methods,
        new Allowed(
            allowed.contains(Kind.STATE),
            allowed.contains(Kind.RECORDS),
            allowed.contains(Kind.CHANGES)),
        refusal);
  }
}
