package io.barnabas.plugins;

import io.barnabas.api.plugins.AuthorizerPlugin.StoredAcls;
import io.barnabas.world.concurrent.Mutex;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the ACLs of the cluster metadata to an authorizer that implements Kafka's
 * ClusterMetadataAuthorizer. That interface is not on a node's class path, so it is called by
 * reflection. Every method must run in a call of the plug-in. Thread-safe.
 */
final class MetadataAcls {
  private static final String PACKAGE = "org.apache.kafka.metadata.authorizer.";

  private final Authorizer plugin;
  private final Class<?> contract;
  private final PluginCalls calls;
  private final StoredAcls stored;
  private final Mutex lock = new Mutex();

  /** The ACLs that the plug-in has; null before the first load. Written under {@link #lock}. */
  private volatile @Nullable Map<Uuid, AclBinding> loaded;

  private MetadataAcls(Authorizer plugin, Class<?> contract, PluginCalls calls, StoredAcls stored) {
    this.calls = calls;
    this.plugin = plugin;
    this.contract = contract;
    this.stored = stored;
  }

  /**
   * Lets an authorizer change the stored ACLs. Returns empty if it does not keep its ACLs there.
   */
  static Optional<MetadataAcls> connect(Authorizer plugin, PluginCalls calls, StoredAcls stored)
      throws ReflectiveOperationException {
    Optional<Class<?>> contract = findContract(plugin.getClass());
    if (contract.isEmpty()) {
      return Optional.empty();
    }
    var acls = new MetadataAcls(plugin, contract.get(), calls, stored);
    Class<?> mutator = acls.sibling("AclMutator");
    Object proxy =
        Proxy.newProxyInstance(
            mutator.getClassLoader(),
            new Class<?>[] {mutator},
            (_, method, arguments) -> acls.mutate(method, arguments));
    contract.get().getMethod("setAclMutator", mutator).invoke(plugin, proxy);
    return Optional.of(acls);
  }

  private static Optional<Class<?>> findContract(Class<?> type) {
    if (type.getName().equals(PACKAGE + "ClusterMetadataAuthorizer")) {
      return Optional.of(type);
    }
    return Stream.<Class<?>>concat(
            Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .flatMap(parent -> findContract(parent).stream())
        .findFirst();
  }

  private Class<?> sibling(String name) throws ClassNotFoundException {
    return Class.forName(PACKAGE + name, true, contract.getClassLoader());
  }

  /** Implements AclMutator, whose two methods take a context and a list. */
  private Object mutate(Method method, Object[] arguments) throws ReflectiveOperationException {
    return switch (method.getName()) {
      case "createAcls" -> completedInCall(stored.create(listOf(AclBinding.class, arguments[1])));
      case "deleteAcls" ->
          completedInCall(stored.delete(listOf(AclBindingFilter.class, arguments[1])));
      default -> method.invoke(this, arguments);
    };
  }

  /**
   * Returns a future whose dependent stages, which are the plug-in's code, do not run on the
   * controller's thread.
   */
  private <T> CompletableFuture<T> completedInCall(CompletableFuture<T> ofController) {
    CompletableFuture<T> moved = new CompletableFuture<>();
    // If the call fails, the request's own time limit ends the wait.
    var _ =
        ofController.whenComplete((result, failure) -> {
          var _ =
              calls.submit(
                  calls.timeoutNanos(),
                  () ->
                      failure == null
                          ? moved.complete(result)
                          : moved.completeExceptionally(failure));
        });
    return moved;
  }

  private static <T> List<T> listOf(Class<T> type, Object list) {
    return ((List<?>) list).stream().map(type::cast).toList();
  }

  void completeInitialLoad() throws ReflectiveOperationException {
    loadIfChanged();
    contract.getMethod("completeInitialLoad").invoke(plugin);
  }

  /**
   * Gives the plug-in the current ACLs unless it has them. Each check begins with this, so it sees
   * every change that this node has, and the controller's thread never runs the plug-in. A whole
   * snapshot replaces the old one at once, so no check sees a part of a change.
   */
  @SuppressWarnings("ReferenceEquality") // Unchanged parts of images are the same object.
  void loadIfChanged() throws ReflectiveOperationException {
    if (stored.current() == loaded) {
      return;
    }
    lock.lock();
    try {
      Map<Uuid, AclBinding> current = stored.current();
      if (current != loaded) {
        Method convert = sibling("StandardAcl").getMethod("fromAclBinding", AclBinding.class);
        Map<Uuid, Object> snapshot = new HashMap<>();
        for (Map.Entry<Uuid, AclBinding> acl : current.entrySet()) {
          snapshot.put(acl.getKey(), convert.invoke(null, acl.getValue()));
        }
        contract.getMethod("loadSnapshot", Map.class).invoke(plugin, snapshot);
        loaded = current;
      }
    } finally {
      lock.unlock();
    }
  }
}
