package io.barnabas.cli;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Disk;
import io.barnabas.world.FolderStore;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The real world, in which calls can be made to fail. A call is named by its interface and method,
 * as in {@code Disk.rename}, and its subject is its first argument or a listener's port.
 */
final class FaultyWorld {
  private static final Set<Class<?>> WRAPPED =
      Set.of(Disk.class, Network.class, Listener.class, Clock.class);

  private record Fault(Pattern call, Pattern subject, Callable<Object> instead) {}

  private final World real = RealWorld.create();
  private final World world = (World) wrapped(World.class, real);
  private final List<Fault> faults = new CopyOnWriteArrayList<>();
  private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
  private volatile Optional<Object> store = Optional.empty();

  World world() {
    return world;
  }

  /** Both texts are regular expressions; the second must match a part of the subject. */
  void replace(String call, String subject, Callable<Object> instead) {
    faults.add(new Fault(Pattern.compile(call), Pattern.compile(subject), instead));
  }

  void refuse(String call, String subject, IOException failure) {
    replace(
        call,
        subject,
        () -> {
          throw failure;
        });
  }

  /** Settings for tiered storage. A folder takes the place of S3, so nothing connects. */
  Map<String, String> storeIn(Path folder) {
    store = Optional.of(wrapped(ObjectStore.class, new FolderStore(real, folder)));
    Map<String, String> settings = new HashMap<>(TieringCommandsTest.settings(folder));
    settings.remove("remote.storage.directory");
    settings.put("remote.storage.s3.bucket", "bucket");
    settings.put("remote.storage.s3.endpoint", "http://127.0.0.1:1");
    settings.put("remote.storage.s3.credentials", "environment");
    return settings;
  }

  void denyInStore(String method, String keys) {
    refuse("ObjectStore." + method, keys, new IOException("Access Denied"));
  }

  void lackFiles(String method, String paths) {
    refuse(
        "Disk." + method,
        paths,
        new TooManyFilesException(Path.of("file"), "Too many open files", false));
  }

  /** Closes the connections that the node has opened, and lets it open no others. */
  void disconnect() throws IOException {
    refuse("Network.connect", "", new ConnectException("No route to host"));
    for (Connection each : connections) {
      each.close();
    }
  }

  void setWallClockAhead(Duration ahead) {
    replace("Clock.wallTimeMillis", "", () -> real.clock().wallTimeMillis() + ahead.toMillis());
  }

  void repair() {
    faults.clear();
  }

  private Object wrapped(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, arguments) ->
            call(target, method, Objects.requireNonNullElse(arguments, new Object[0])));
  }

  private @Nullable Object call(Object target, Method method, Object[] arguments) throws Throwable {
    String call = method.getDeclaringClass().getSimpleName() + "." + method.getName();
    if (call.equals("World.objectStore")) {
      return store.orElseThrow();
    }
    for (Fault fault : faults) {
      if (fault.call().matcher(call).matches()
          && fault.subject().matcher(subject(target, arguments)).find()) {
        return fault.instead().call();
      }
    }
    try {
      Object result = method.invoke(target, arguments);
      if (target instanceof Network && result instanceof Connection opened) {
        connections.add(opened);
      }
      Class<?> type = method.getReturnType();
      return WRAPPED.contains(type) ? wrapped(type, result) : result;
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private static String subject(Object target, Object[] arguments) {
    if (target instanceof Listener listener) {
      return String.valueOf(listener.localAddress().getPort());
    }
    return arguments.length == 0 ? "" : String.valueOf(arguments[0]);
  }
}
