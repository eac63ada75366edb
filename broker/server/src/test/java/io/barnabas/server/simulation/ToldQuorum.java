package io.barnabas.server.simulation;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Quorum;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/** A node's quorum that also tells a run of each committed entry, once the node knows the entry. */
final class ToldQuorum {
  private ToldQuorum() {}

  static Quorum of(Quorum quorum, Runnable onEntry) {
    return proxy(
        Quorum.class,
        (proxy, method, arguments) ->
            method.getName().equals("start")
                ? call(method, quorum, listener((CommitListener) arguments[0], onEntry))
                : call(method, quorum, arguments));
  }

  private static CommitListener listener(CommitListener listener, Runnable onEntry) {
    return proxy(
        CommitListener.class,
        (proxy, method, arguments) -> {
          Object result = call(method, listener, arguments);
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
