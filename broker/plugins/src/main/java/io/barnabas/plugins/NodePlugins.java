package io.barnabas.plugins;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.api.StartupException;
import io.barnabas.api.plugins.AuthorizerPlugin;
import io.barnabas.api.plugins.Plugins;
import io.barnabas.api.plugins.Policies;
import io.barnabas.net.PluginException;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import javax.security.auth.callback.CallbackHandler;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, configures and closes the plug-ins of one node. Only the thread that starts or stops the
 * node uses it.
 */
public final class NodePlugins implements Plugins {
  private static final Logger LOG = LoggerFactory.getLogger(NodePlugins.class);

  /**
   * The time limit for creating and configuring a plug-in, which may have to fetch keys or rules.
   */
  static final long STARTUP_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The most concurrent calls of one plug-in. Kafka has eight request threads by default. */
  private static final int THREADS = 16;

  private final World world;
  private final NodeSettings settings;
  private final PluginPath path;
  private final PluginConfigs configs;
  private final List<PluginCalls> allCalls = new ArrayList<>();
  private final List<Loaded> loaded = new ArrayList<>();

  private record Loaded(PluginCalls calls, AutoCloseable plugin) {}

  private NodePlugins(World world, NodeSettings settings, PluginPath path) {
    this.world = world;
    this.settings = settings;
    this.path = path;
    configs = new PluginConfigs(settings, path);
  }

  /** Finds the jars of the plug-ins. Runs none of their code. */
  public static Plugins open(World world, NodeSettings settings) throws SettingsException {
    return new NodePlugins(world, settings, PluginPath.open(settings.get(PluginSettings.PATH)));
  }

  /**
   * Creates the threads of a plug-in.
   *
   * @param classNames the classes that run on them, whose plug-in supplies the context class loader
   */
  private PluginCalls newCalls(String name, int threads, List<String> classNames)
      throws StartupException {
    PluginLoader loader;
    try {
      loader = path.contextOf(classNames);
    } catch (SettingsException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(settings.get(PluginSettings.TIMEOUT_MS));
    var calls = new PluginCalls(world, loader, name, threads, timeoutNanos);
    allCalls.add(calls);
    return calls;
  }

  private <T> T newInstance(NamedClass named, Class<T> type)
      throws SettingsException, ReflectiveOperationException {
    return type.cast(path.find(named).getConstructor().newInstance());
  }

  /** Runs the code that creates and configures a plug-in. */
  private <T> T start(PluginCalls calls, NamedClass named, Callable<T> creation)
      throws StartupException {
    try {
      T plugin = PluginCalls.await(calls.submit(STARTUP_NANOS, creation));
      world.tasks().of(SharedDeclarations.PLUGINS).succeeded(calls.name());
      LOG.info("Loaded the plug-in {} for {}", named.className(), named.setting());
      return plugin;
    } catch (PluginException e) {
      throw new StartupException(
          "The class %s cannot be configured: %s.".formatted(named.className(), e.reason()), e);
    }
  }

  /**
   * Creates a plug-in that is configured with the given settings as text, and that may have
   * metrics.
   */
  private <T extends Configurable> T startConfigurable(
      PluginCalls calls, NamedClass named, Class<T> type) throws StartupException {
    Plugin<T> wrapped =
        start(
            calls,
            named,
            () -> {
              T plugin = newInstance(named, type);
              plugin.configure(configs.originals());
              return Plugin.wrapInstance(
                  plugin, plugin instanceof Monitorable ? newMetrics() : null, named.setting());
            });
    loaded.add(new Loaded(calls, wrapped));
    return wrapped.get();
  }

  /** Creates the registry for a plug-in's own metrics, which appear as MBeans as in Kafka. */
  private static Metrics newMetrics() {
    return new Metrics(
        new MetricConfig(),
        List.of(new JmxReporter()),
        Time.SYSTEM,
        new KafkaMetricsContext("kafka.server"));
  }

  @Override
  public Optional<AuthorizerPlugin> loadAuthorizer() throws StartupException {
    Optional<NamedClass> named = PluginSettings.authorizer(settings.values());
    if (named.isEmpty()) {
      return Optional.empty();
    }
    PluginCalls calls = newCalls(named.get().setting(), THREADS, List.of(named.get().className()));
    Authorizer plugin = startConfigurable(calls, named.get(), Authorizer.class);
    Optional<NamedClass> builder =
        PluginSettings.principalBuilder(settings.values(), settings.controllerListenerName());
    Optional<BuilderFactory> serde =
        builder.isPresent()
            ? Optional.of(startBuilders(calls, builder.get(), settings.controllerListenerName()))
            : Optional.empty();
    return Optional.of(
        new AuthorizerAdapter(world, plugin, calls, new RequestContexts(settings, serde)));
  }

  @Override
  public Optional<PrincipalPlugin> loadPrincipalBuilder(
      String listener, Predicate<KafkaPrincipal> mayBeNode) throws StartupException {
    Optional<NamedClass> named = PluginSettings.principalBuilder(settings.values(), listener);
    if (named.isEmpty()) {
      return Optional.empty();
    }
    PluginCalls calls =
        newCalls(
            PluginSettings.PRINCIPAL_BUILDER + " at " + listener,
            THREADS,
            List.of(named.get().className()));
    return Optional.of(
        new PrincipalAdapter(
            world, startBuilders(calls, named.get(), listener), calls, settings, mayBeNode));
  }

  /** Creates one builder, so that a builder that cannot be configured fails the startup. */
  private BuilderFactory startBuilders(PluginCalls calls, NamedClass named, String listener)
      throws StartupException {
    return start(
        calls,
        named,
        () -> {
          var factory =
              new BuilderFactory(
                  path.find(named).asSubclass(KafkaPrincipalBuilder.class),
                  path.contextOf(List.of(named.className())),
                  configs.ofListener(listener));
          return factory.withNewBuilder(_ -> factory);
        });
  }

  @Override
  public Optional<CallbackHandler> loadServerHandler(
      String listener, String mechanism, Optional<SaslUser> nodesUser) throws StartupException {
    Optional<NamedClass> named =
        PluginSettings.serverHandler(settings.values(), listener, mechanism);
    if (named.isEmpty()) {
      return Optional.empty();
    }
    // If the setting names a token validator, the handler is Kafka's and runs that validator.
    String className = settings.values().givenText(named.get().setting()).orElseThrow().trim();
    PluginCalls calls =
        newCalls(
            PluginSettings.SERVER_HANDLER.nameFor(listener, mechanism),
            THREADS,
            List.of(className));
    AuthenticateCallbackHandler plugin =
        start(
            calls,
            named.get(),
            () -> {
              Map<String, Object> ofListener = serverHandlerConfigs(listener);
              AuthenticateCallbackHandler handler =
                  newInstance(named.get(), AuthenticateCallbackHandler.class);
              handler.configure(
                  ofListener,
                  mechanism,
                  jaas(listener, mechanism, ofListener).configurationEntries());
              return handler;
            });
    loaded.add(new Loaded(calls, plugin::close));
    CallbackHandler adapter = new HandlerAdapter(plugin, calls, Optional.empty());
    return Optional.of(
        nodesUser.isPresent() ? new NodesUserHandler(nodesUser.get(), adapter) : adapter);
  }

  /** Kafka's handler would ignore a validator that is named with the mechanism's prefix. */
  private Map<String, Object> serverHandlerConfigs(String listener) throws SettingsException {
    Map<String, Object> ofListener = new HashMap<>(configs.ofListener(listener));
    Object validator =
        ofListener.get("oauthbearer." + SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS);
    if (validator != null) {
      ofListener.put(SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, validator);
    }
    return ofListener;
  }

  private static JaasContext jaas(String listener, String mechanism, Map<String, Object> configs) {
    return JaasContext.loadServerContext(new ListenerName(listener), mechanism, configs);
  }

  @Override
  public AuthenticateCallbackHandler logIn(String listener, String mechanism)
      throws StartupException {
    List<NamedClass> classes = PluginSettings.loginClasses(settings.values(), listener, mechanism);
    NamedClass first = classes.getFirst();
    PluginCalls calls =
        newCalls(first.setting(), THREADS, classesOfLogin(listener, mechanism, classes));
    boolean hasTokens = mechanism.equals(SaslServers.OAUTHBEARER);
    LoginManager login =
        start(
            calls,
            first,
            () -> {
              Map<String, Object> ofListener = configs.ofListener(listener);
              return LoginManager.acquireLoginManager(
                  jaas(listener, mechanism, ofListener),
                  mechanism,
                  hasTokens ? OAuthBearerRefreshingLogin.class : DefaultLogin.class,
                  ofListener);
            });
    loaded.add(new Loaded(calls, login::release));
    Optional<NamedClass> own =
        classes.stream()
            .filter(each -> each.setting().endsWith(PluginSettings.CLIENT_HANDLER.name()))
            .findAny();
    HandlerAdapter adapter =
        start(
            calls,
            own.orElse(first),
            () -> {
              Map<String, Object> ofListener = configs.ofListener(listener);
              AuthenticateCallbackHandler handler =
                  own.isPresent()
                      ? newInstance(own.get(), AuthenticateCallbackHandler.class)
                      : hasTokens
                          ? new OAuthBearerSaslClientCallbackHandler()
                          : new SaslClientCallbackHandler();
              handler.configure(
                  ofListener,
                  mechanism,
                  jaas(listener, mechanism, ofListener).configurationEntries());
              return new HandlerAdapter(handler, calls, Optional.of(login::subject));
            });
    loaded.add(new Loaded(calls, adapter.plugin()::close));
    return adapter;
  }

  /**
   * Returns the names of all classes that take part in a login. The JDK looks for the JAAS module
   * in the context class loader, also if the settings name only Kafka's own classes.
   */
  private List<String> classesOfLogin(String listener, String mechanism, List<NamedClass> named)
      throws StartupException {
    List<String> names = new ArrayList<>(named.stream().map(NamedClass::className).toList());
    try {
      Map<String, Object> ofListener = configs.ofListener(listener);
      jaas(listener, mechanism, ofListener)
          .configurationEntries()
          .forEach(entry -> names.add(entry.getLoginModuleName()));
      if (mechanism.equals(SaslServers.OAUTHBEARER)
          && ofListener.get(SaslConfigs.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS)
              instanceof Class<?> retriever) {
        names.add(retriever.getName());
      }
    } catch (SettingsException | KafkaException | IllegalArgumentException | SecurityException e) {
      throw new StartupException(
          "The class %s cannot be configured: %s."
              .formatted(names.getFirst(), PluginCalls.describe(e)),
          e);
    }
    return names;
  }

  @Override
  public Optional<Policies> loadPolicies(Predicate<String> isInternalTopic)
      throws StartupException {
    List<NamedClass> used = settings.part(PluginSettings.class).classes();
    Optional<NamedClass> ofTopics =
        PluginSettings.topicPolicy(settings.values()).filter(used::contains);
    Optional<NamedClass> ofConfigs =
        PluginSettings.configPolicy(settings.values()).filter(used::contains);
    if (ofTopics.isEmpty() && ofConfigs.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Policies(
            loadPolicy(ofTopics, CreateTopicPolicy.class, CreateTopicPolicy::validate),
            loadPolicy(ofConfigs, AlterConfigPolicy.class, AlterConfigPolicy::validate),
            isInternalTopic));
  }

  private <T extends Configurable, M> Optional<Policies.Policy<M>> loadPolicy(
      Optional<NamedClass> named, Class<T> type, BiConsumer<T, M> validate)
      throws StartupException {
    if (named.isEmpty()) {
      return Optional.empty();
    }
    // Kafka calls a policy on the controller's one thread, so it need not be thread-safe.
    PluginCalls calls = newCalls(named.get().setting(), 1, List.of(named.get().className()));
    T plugin = startConfigurable(calls, named.get(), type);
    return Optional.of(new PolicyAdapter<M>(change -> validate.accept(plugin, change), calls));
  }

  /**
   * Closes the plug-ins. The class loaders stay open, because their own threads may still need
   * them.
   */
  @Override
  public void close() {
    List<CompletableFuture<Boolean>> closing = new ArrayList<>();
    for (Loaded each : loaded.reversed()) {
      closing.add(
          each.calls()
              .submit(
                  CLOSE_NANOS,
                  () -> {
                    each.plugin().close();
                    return true;
                  }));
    }
    // The calls have logged their failures.
    closing.forEach(call -> call.exceptionally(_ -> false).join());
    allCalls.forEach(PluginCalls::close);
  }
}
