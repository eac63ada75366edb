package io.barnabas.plugins;

import io.barnabas.api.Futures;
import io.barnabas.api.SharedDeclarations;
import io.barnabas.api.plugins.AuthorizerPlugin;
import io.barnabas.control.FutureFailures;
import io.barnabas.net.Client;
import io.barnabas.net.PluginException;
import io.barnabas.net.RequestHeading;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Runs an authorizer. It is asked nothing until it has reported that it is ready. Thread-safe. */
final class AuthorizerAdapter implements AuthorizerPlugin {
  /** The time limit for a change of ACLs, which may wait for the controller or an outside store. */
  private static final long CHANGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The start may take a year, because an authorizer may wait for its server to come up. */
  private static final long START_NANOS = TimeUnit.DAYS.toNanos(365);

  private final World world;
  private final Authorizer plugin;
  private final PluginCalls calls;
  private final RequestContexts contexts;

  /**
   * Completes when the plug-in is ready for all listeners, or else with the reason why it never
   * will be.
   */
  private final CompletableFuture<Optional<String>> started = new CompletableFuture<>();

  private final CompletableFuture<Optional<String>> tried = new CompletableFuture<>();

  /** The classes of principals that {@link #requireSharedClass} has accepted. */
  private final Set<Class<?>> principalClasses = ConcurrentHashMap.newKeySet();

  private volatile Optional<MetadataAcls> metadataAcls = Optional.empty();

  /** Work that the plug-in has begun in a call, and finishes later. */
  private record Pending<T>(CompletableFuture<T> result) {}

  private record ServerInfo(
      ClusterResource clusterResource,
      int brokerId,
      Collection<Endpoint> endpoints,
      Endpoint interBrokerEndpoint,
      Collection<String> earlyStartListeners)
      implements AuthorizerServerInfo {}

  AuthorizerAdapter(World world, Authorizer plugin, PluginCalls calls, RequestContexts contexts) {
    this.world = world;
    this.plugin = plugin;
    this.calls = calls;
    this.contexts = contexts;
  }

  @Override
  public void start(
      String clusterId,
      List<io.barnabas.metadata.MetadataRecord.Endpoint> endpoints,
      StoredAcls stored) {
    TaskStatus status = world.tasks().of(SharedDeclarations.PLUGINS);
    String subject = "the start of " + calls.name();
    status.recordAttemptStart(subject, calls.timeoutNanos());
    ServerInfo info = serverInfo(clusterId, endpoints);
    var _ =
        calls
            .submit(START_NANOS, () -> new Pending<>(startPlugin(info, stored)))
            .thenCompose(Pending::result)
            .whenComplete((_, failure) -> {
              if (failure == null) {
                started.complete(Optional.empty());
                runTrial(info, () -> status.succeeded(subject));
              } else {
                started.complete(Optional.of(failStart(failure)));
              }
            });
  }

  private void runTrial(ServerInfo info, Runnable onSuccess) {
    Endpoint listener = info.endpoints().iterator().next();
    var _ =
        calls
            .submit(
                NodePlugins.STARTUP_NANOS, () -> AuthorizerTrial.findLinkageError(plugin, listener))
            // A call that does not return is reported already, and says nothing about libraries.
            .exceptionally(_ -> Optional.empty())
            .thenAccept(error -> {
              if (error.isPresent()) {
                failStart(error.get());
              } else {
                onSuccess.run();
                tried.complete(Optional.empty());
              }
            });
  }

  /**
   * Reports a failed start, and returns its reason. The attempt stays on the task board, which
   * would forget a failure after a while.
   */
  private String failStart(Throwable failure) {
    String reason = "could not start: " + PluginCalls.describe(failure);
    calls.report(reason, failure);
    tried.complete(Optional.of("The plug-in of %s %s.".formatted(calls.name(), reason)));
    return reason;
  }

  @Override
  public CompletableFuture<Optional<String>> whenStarted() {
    return tried.copy();
  }

  private ServerInfo serverInfo(
      String clusterId, List<io.barnabas.metadata.MetadataRecord.Endpoint> advertised) {
    NodeSettings settings = contexts.settings();
    List<Endpoint> endpoints =
        advertised.stream()
            .map(each ->
                new Endpoint(
                    each.listener(),
                    SecurityProtocol.forName(each.securityProtocol()),
                    each.host(),
                    each.port()))
            .toList();
    Endpoint interBroker =
        endpoints.stream()
            .filter(each -> each.listener().equals(settings.cluster().interBrokerListener()))
            .findFirst()
            .orElseGet(endpoints::getFirst);
    return new ServerInfo(
        new ClusterResource(clusterId), settings.nodeId(), endpoints, interBroker, List.of());
  }

  private CompletableFuture<Void> startPlugin(ServerInfo info, StoredAcls stored)
      throws ReflectiveOperationException {
    Optional<MetadataAcls> acls = MetadataAcls.connect(plugin, calls, stored);
    CompletableFuture<?>[] listeners =
        plugin.start(info).values().stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new);
    if (acls.isPresent()) {
      acls.get().completeInitialLoad();
    }
    metadataAcls = acls;
    return CompletableFuture.allOf(listeners);
  }

  /**
   * Runs a call of the plug-in with the current ACLs. Fails at once unless the plug-in is ready.
   */
  private <T> CompletableFuture<T> submit(Callable<T> call) {
    if (!started.isDone()) {
      // The start reports itself if it takes too long.
      return CompletableFuture.failedFuture(
          new PluginException("the plug-in of %s is not ready".formatted(calls.name())));
    }
    if (started.resultNow().isPresent()) {
      return CompletableFuture.failedFuture(calls.fail(started.resultNow().orElseThrow()));
    }
    return calls.submit(
        calls.timeoutNanos(),
        () -> {
          Optional<MetadataAcls> acls = metadataAcls;
          if (acls.isPresent()) {
            acls.get().loadIfChanged();
          }
          return call.call();
        });
  }

  private RequestContext contextOf(Client client, RequestHeading request) throws Exception {
    RequestContext context = contexts.of(client, request);
    requireSharedClass(context.principal().getClass());
    return context;
  }

  /**
   * Throws if the authorizer has its own copy of the class of another plug-in's principal. It would
   * not recognize the principal, and would decide without its groups or its token.
   */
  private void requireSharedClass(Class<?> principal) {
    if (principalClasses.contains(principal)) {
      return;
    }
    if (principal.getClassLoader() instanceof PluginLoader other
        && !other.equals(calls.loader())
        && calls.loader().owns(principal.getName())) {
      throw new IllegalStateException(
          "The class %s is both in %s and in %s. Put both plug-ins into one subdirectory"
              .formatted(principal.getName(), other.place(), calls.loader().place()));
    }
    principalClasses.add(principal);
  }

  @Override
  public boolean allows(Client client, RequestHeading request, Action action) {
    return PluginCalls.await(
        submit(() ->
            isAllowed(plugin.authorize(contextOf(client, request), List.of(action)).getFirst())));
  }

  @Override
  public boolean allowsOnAnyResource(
      Client client, RequestHeading request, AclOperation operation, ResourceType type) {
    return PluginCalls.await(
        submit(() ->
            isAllowed(
                plugin.authorizeByResourceType(contextOf(client, request), operation, type))));
  }

  private static boolean isAllowed(AuthorizationResult result) {
    return Objects.requireNonNull(result, "no verdict") == AuthorizationResult.ALLOWED;
  }

  @Override
  public CompletableFuture<List<AclBinding>> listAcls(AclBindingFilter filter) {
    return manage(() -> {
      List<AclBinding> acls = new ArrayList<>();
      plugin.acls(filter).forEach(acls::add);
      return CompletableFuture.completedFuture(List.copyOf(acls));
    });
  }

  @Override
  public CompletableFuture<List<AclCreateResult>> createAcls(
      Client client, RequestHeading request, List<AclBinding> acls) {
    return manage(() -> all(plugin.createAcls(contextOf(client, request), acls), acls.size()))
        .exceptionally(
            failure -> Collections.nCopies(acls.size(), new AclCreateResult(forClient(failure))));
  }

  @Override
  public CompletableFuture<List<AclDeleteResult>> deleteAcls(
      Client client, RequestHeading request, List<AclBindingFilter> filters) {
    return manage(() -> all(plugin.deleteAcls(contextOf(client, request), filters), filters.size()))
        .exceptionally(failure ->
            Collections.nCopies(filters.size(), new AclDeleteResult(forClient(failure))));
  }

  /**
   * Runs a call about ACLs. Its exceptions go to the client and are not reported as failures,
   * because authorizers that have no ACLs throw them by design.
   */
  private <T> CompletableFuture<T> manage(Callable<CompletableFuture<T>> call) {
    Callable<Pending<T>> catching =
        () -> {
          try {
            return new Pending<>(call.call());
          } catch (Exception | Error e) {
            return new Pending<>(CompletableFuture.failedFuture(e));
          }
        };
    return submit(catching)
        .thenCompose(pending ->
            Futures.within(
                world.clock(),
                CHANGE_NANOS,
                pending.result(),
                () -> calls.fail("has not finished a change of ACLs in time")))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(forClient(failure)));
  }

  private static ApiException forClient(Throwable failure) {
    return switch (FutureFailures.cause(failure)) {
      case ApiException refusal -> refusal;
      case PluginException _ -> new TimeoutException("The authorizer plug-in does not respond.");
      case Throwable other ->
          new UnknownServerException(
              ("The authorizer plug-in cannot list or change ACLs, and may keep its rules"
                      + " elsewhere: %s.")
                  .formatted(PluginCalls.describe(other)));
    };
  }

  private static <T> CompletableFuture<List<T>> all(
      List<? extends CompletionStage<T>> stages, int expected) {
    if (stages.size() != expected) {
      throw new IllegalStateException(
          "%s results for %s entries".formatted(stages.size(), expected));
    }
    List<CompletableFuture<T>> futures =
        stages.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }
}
