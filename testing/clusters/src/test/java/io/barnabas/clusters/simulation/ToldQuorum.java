package io.barnabas.clusters.simulation;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Quorum;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A node's quorum that also tells a run of each committed entry, once the node knows the entry. */
final class ToldQuorum {
  private ToldQuorum() {}

  /**
   * Wraps a quorum.
   *
   * @param onState gets the node's snapshot after each entry, and after each snapshot that it loads
   */
  static Quorum of(Quorum quorum, Runnable onEntry, BiConsumer<Long, byte[]> onState) {
    return proxy(
        Quorum.class,
        (proxy, method, arguments) ->
            method.getName().equals("start")
                ? call(method, quorum, listener((CommitListener) arguments[0], onEntry, onState))
                : call(method, quorum, arguments));
  }

  private static CommitListener listener(
      CommitListener listener, Runnable onEntry, BiConsumer<Long, byte[]> onState) {
    return proxy(
        CommitListener.class,
        (proxy, method, arguments) -> {
          Object result = call(method, listener, arguments);
          if (Set.of("committed", "loadSnapshot").contains(method.getName())) {
            onState.accept((Long) arguments[0], listener.snapshot());
          }
          if (method.getName().equals("committed")) {
            onEntry.run();
          }
          return result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object call(Method method, Object target, Object... arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
