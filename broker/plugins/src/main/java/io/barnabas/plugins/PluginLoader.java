package io.barnabas.plugins;

import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The class loader that all plug-ins of a node share, because an authorizer may need the classes of
 * a callback handler. It prefers the plug-ins' jars, so they can bring other versions of the
 * libraries that Barnabas uses. Only the JDK, Kafka and SLF4J always come from the node.
 * Thread-safe.
 */
final class PluginLoader extends URLClassLoader {
  private static final List<String> OF_NODE =
      List.of("org.apache.kafka.", "org.slf4j.", "io.barnabas.");

  /** How deep jars may lie below a directory of plugin.path. */
  private static final int MAX_DEPTH = 5;

  static {
    registerAsParallelCapable();
  }

  private final List<Path> directories;
  private final int jars;

  private PluginLoader(URL[] urls, List<Path> directories, int jars) {
    super("plugins", urls, PluginLoader.class.getClassLoader());
    this.directories = directories;
    this.jars = jars;
  }

  /**
   * Creates a loader for the jars that are in the directories now.
   *
   * @param path the value of plugin.path
   */
  static PluginLoader open(List<String> path) throws SettingsException {
    try {
      Path lib =
          Path.of(PluginLoader.class.getProtectionDomain().getCodeSource().getLocation().toURI())
              .resolve("..")
              .normalize();
      List<Path> named = path.stream().filter(each -> !each.isBlank()).map(Path::of).toList();
      List<Path> directories = named.isEmpty() ? List.of(lib.resolveSibling("plugins")) : named;
      List<URL> urls = new ArrayList<>();
      for (Path directory : directories) {
        addJars(directory, "", MAX_DEPTH, urls);
      }
      int jars = urls.size();
      // Authorizers that keep ACLs in the cluster metadata need Kafka's StandardAuthorizer.
      addJars(lib.resolve("takeover"), "kafka-", 1, urls);
      return new PluginLoader(urls.toArray(URL[]::new), directories, jars);
    } catch (IOException | URISyntaxException | InvalidPathException e) {
      throw new SettingsException(
          "The directories of plugin.path cannot be read: %s.".formatted(e));
    }
  }

  /**
   * Adds the jars in the order of their names. Kubernetes keeps a second copy of each in a hidden
   * directory.
   */
  private static void addJars(Path directory, String prefix, int depth, List<URL> urls)
      throws IOException {
    if (depth == 0 || !Files.isDirectory(directory)) {
      return;
    }
    List<Path> entries;
    try (Stream<Path> listed = Files.list(directory)) {
      entries = listed.sorted().toList();
    }
    for (Path entry : entries) {
      String name = String.valueOf(entry.getFileName());
      if (name.startsWith(".") || name.equals("lost+found") || !name.startsWith(prefix)) {
        continue;
      }
      if (name.endsWith(".jar")) {
        // The JDK would skip a jar that it cannot read, and only report a missing class.
        requireReadable(entry);
        urls.add(entry.toUri().toURL());
      } else {
        addJars(entry, prefix, depth - 1, urls);
      }
    }
  }

  private static void requireReadable(Path jar) throws IOException {
    try {
      new JarFile(jar.toString()).close();
    } catch (ZipException e) {
      throw new IOException(jar + " is not a complete jar", e);
    }
  }

  /** Loads a plug-in's class without running any of its code. */
  Class<?> find(NamedClass named) throws SettingsException {
    String start =
        "The setting %s names the class %s,"
            .formatted(named.setting(), Printable.line(named.className(), 200));
    try {
      Class<?> found = loadClass(named.className());
      if (!loadClass(named.type()).isAssignableFrom(found)) {
        throw new SettingsException(
            "%s which does not implement %s.".formatted(start, named.type()));
      }
      return found;
    } catch (ClassNotFoundException e) {
      throw new SettingsException(
          ("%s which is in none of the %s jars in %s. Put the plug-in's jars there,"
                  + " or set plugin.path.")
              .formatted(
                  start,
                  jars,
                  directories.stream().map(Path::toString).collect(Collectors.joining(" and "))));
    } catch (LinkageError e) {
      throw new SettingsException(
          "%s which cannot be loaded: %s".formatted(start, PluginCalls.describe(e)));
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (OF_NODE.stream().anyMatch(name::startsWith)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      String file = name.replace('.', '/') + ".class";
      boolean isOwn =
          findResource(file) != null && getPlatformClassLoader().getResource(file) == null;
      return isOwn ? findClass(name) : super.loadClass(name, resolve);
    }
  }

  @Override
  public @Nullable URL getResource(String name) {
    URL own = findResource(name);
    return own != null ? own : super.getResource(name);
  }

  /**
   * Runs a plug-in's code with this loader as the context class loader, in which libraries look up
   * classes.
   */
  <T> T runAsContext(Callable<T> call) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(this);
    try {
      return call.call();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
