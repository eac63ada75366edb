package io.barnabas.clusters.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.world.World;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Plug-ins that do what their test tells them. They find its script through a setting. */
public final class FakePlugins implements AutoCloseable {
  static final String SETTING = "fake.plugins.script";
  static final String SECRET = "secret-of-the-session";

  /**
   * A node creates its plug-ins by reflection, so only a static field can lead them to their test.
   */
  private static final Map<String, FakePlugins> SCRIPTS = new ConcurrentHashMap<>();

  enum Fault {
    NONE,
    THROWS,
    THROWS_ERROR,
    HANGS,
    IS_SLOW
  }

  final String id = UUID.randomUUID().toString();

  /** What the plug-ins were asked, in order. */
  final List<String> calls = new CopyOnWriteArrayList<>();

  final Set<String> deniedNames = ConcurrentHashMap.newKeySet();
  volatile CompletableFuture<Void> ready = CompletableFuture.completedFuture(null);

  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private volatile Runnable fault = () -> {};
  private volatile Predicate<Object> isFaulty = _ -> false;

  FakePlugins() {
    SCRIPTS.put(id, this);
  }

  /** Gives a fault to the plug-ins of one class, at all nodes. */
  void inject(Class<?> plugin, Fault kind, World world) {
    isFaulty = plugin::isInstance;
    fault =
        switch (kind) {
          case NONE -> () -> {};
          case THROWS ->
              () -> {
                throw new IllegalStateException("the server is gone");
              };
          case THROWS_ERROR ->
              () -> {
                throw new AssertionError("the server is gone");
              };
          case HANGS -> released::join;
          case IS_SLOW -> () -> world.threads().sleep(TimeUnit.SECONDS.toNanos(3));
        };
  }

  /** Ends the fault, and lets the calls that hang return. */
  void repair() {
    fault = () -> {};
    released.complete(true);
  }

  @Override
  public void close() {
    SCRIPTS.remove(id);
  }

  /** The part that all fake plug-ins share. */
  public abstract static class Scripted {
    private Map<String, ?> configs = Map.of();

    public void configure(Map<String, ?> given) {
      configs = given;
    }

    FakePlugins script() {
      return Objects.requireNonNull(SCRIPTS.get(String.valueOf(configs.get(SETTING))));
    }

    FakePlugins called(String call) {
      FakePlugins script = script();
      script.calls.add("n%s %s".formatted(configs.get("node.id"), call));
      if (script.isFaulty.test(this)) {
        script.fault.run();
      }
      return script;
    }

    public void close() {}
  }

  /** Allows everything except the resources in {@link #deniedNames}. */
  public static final class FakeAuthorizer extends Scripted implements Authorizer {
    @Override
    public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
      return Map.of(server.interBrokerEndpoint(), script().ready);
    }

    @Override
    public List<AuthorizationResult> authorize(
        AuthorizableRequestContext context, List<Action> actions) {
      Action action = actions.getFirst();
      String name = action.resourcePattern().name();
      FakePlugins script =
          called("%s %s %s".formatted(context.principal(), action.operation(), name));
      boolean isDenied =
          script.deniedNames.contains(name)
              || script.deniedNames.contains(context.clientAddress().getHostAddress());
      return List.of(isDenied ? AuthorizationResult.DENIED : AuthorizationResult.ALLOWED);
    }

    @Override
    public List<CompletableFuture<AclCreateResult>> createAcls(
        AuthorizableRequestContext context, List<AclBinding> acls) {
      throw new UnsupportedOperationException("no ACLs here");
    }

    @Override
    public List<CompletableFuture<AclDeleteResult>> deleteAcls(
        AuthorizableRequestContext context, List<AclBindingFilter> filters) {
      throw new UnsupportedOperationException("no ACLs here");
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
      throw new UnsupportedOperationException("no ACLs here");
    }
  }

  /** A principal that prints more than its name, as Strimzi's does. */
  private static final class SessionPrincipal extends KafkaPrincipal {
    SessionPrincipal(String name) {
      super(USER_TYPE, name);
    }

    @Override
    public String toString() {
      return getName() + "+" + SECRET;
    }
  }

  /** Calls every client without SASL and TLS alice, and has a format of its own. */
  public static final class FakeBuilder extends Scripted
      implements KafkaPrincipalBuilder, Configurable {
    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      String name =
          switch (context) {
            case SaslAuthenticationContext sasl -> sasl.server().getAuthorizationID();
            case SslAuthenticationContext tls -> "tls-" + commonName(tls.session());
            default -> "alice";
          };
      if (called("builds " + name).deniedNames.contains(name)) {
        throw new AuthenticationException("not today");
      }
      return new SessionPrincipal(name);
    }

    private static String commonName(SSLSession session) {
      try {
        return session.getPeerPrincipal().getName().replaceAll(".*CN=([^,]*).*", "$1");
      } catch (SSLPeerUnverifiedException e) {
        throw new AuthenticationException(e);
      }
    }

    @Override
    public byte[] serialize(KafkaPrincipal principal) {
      return principal.getName().getBytes(UTF_8);
    }

    @Override
    public KafkaPrincipal deserialize(byte[] bytes) {
      return new SessionPrincipal(new String(bytes, UTF_8));
    }
  }

  /** Accepts the password "right" for every user of PLAIN and SCRAM-SHA-256. */
  public static final class FakeHandler extends Scripted implements AuthenticateCallbackHandler {
    @Override
    public void configure(
        Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
      configure(configs);
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException {
      called("checks " + ((NameCallback) callbacks[0]).getDefaultName());
      if (callbacks[1] instanceof ScramCredentialCallback scram) {
        try {
          scram.scramCredential(
              new ScramFormatter(ScramMechanism.SCRAM_SHA_256).generateCredential("right", 4096));
          return;
        } catch (NoSuchAlgorithmException e) {
          throw new IOException(e);
        }
      }
      var asked = (PlainAuthenticateCallback) callbacks[1];
      if (script().deniedNames.contains(new String(asked.password()))) {
        throw new IOException("cannot look up " + new String(asked.password()));
      }
      asked.authenticated(new String(asked.password()).equals("right"));
    }
  }

  /** Refuses the topics in {@link #deniedNames}, and the settings with those values. */
  public static final class FakePolicy extends Scripted
      implements CreateTopicPolicy, AlterConfigPolicy {
    @Override
    public void validate(CreateTopicPolicy.RequestMetadata topic) {
      if (called("creates " + topic.topic()).deniedNames.contains(topic.topic())) {
        throw new PolicyViolationException("Not this name.");
      }
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata change) {
      if (change.configs().values().stream()
          .anyMatch(called("alters " + change.configs()).deniedNames::contains)) {
        throw new PolicyViolationException("Not this value.");
      }
    }
  }
}
