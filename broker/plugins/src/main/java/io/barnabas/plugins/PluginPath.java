package io.barnabas.plugins;

import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.Printable;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/**
 * The plug-ins in the directories of plugin.path. Each subdirectory with jars is one plug-in with
 * its own class loader. The jars that lie directly in a directory are one more. Thread-safe.
 */
final class PluginPath implements Closeable {
  /** How many levels of directories a plug-in may have. */
  private static final int MAX_DEPTH = 4;

  private final List<Path> directories;

  /** The node's class path, and the jars of Kafka that only takeovers and plug-ins use. */
  private final URLClassLoader ofNode;

  private final SharedLibraries shared;
  private final List<PluginLoader> plugins;

  /** The context of classes that are not from a plug-in's jars, such as Kafka's own handlers. */
  private final PluginLoader withoutJars;

  private PluginPath(List<Path> directories) throws IOException {
    this.directories = directories;
    // Authorizers that keep ACLs in the cluster metadata need Kafka's StandardAuthorizer.
    List<Path> ofKafka =
        jarsIn(lib().resolve("takeover"), 1).stream()
            .filter(jar -> nameOf(jar).startsWith("kafka-"))
            .toList();
    ofNode = new URLClassLoader(PluginLoader.urls(ofKafka), PluginPath.class.getClassLoader());
    shared = new SharedLibraries(ofNode);
    withoutJars = new PluginLoader("Kafka", directories, shared);
    // Real paths are the keys, so that a link to a plug-in's directory is no second plug-in.
    Map<Path, PluginLoader> found = new LinkedHashMap<>();
    for (Path directory : directories) {
      for (Path entry : entriesOf(directory)) {
        addPlugin(entry, MAX_DEPTH, found);
      }
      addPlugin(directory, 1, found);
    }
    plugins = List.copyOf(found.values());
  }

  /**
   * Finds the jars that are in the directories now.
   *
   * @param path the value of plugin.path
   */
  static PluginPath open(List<String> path) throws SettingsException {
    try {
      List<Path> named = path.stream().filter(each -> !each.isBlank()).map(Path::of).toList();
      return new PluginPath(named.isEmpty() ? List.of(defaultDirectory()) : named);
    } catch (IOException | InvalidPathException e) {
      throw new SettingsException(
          "The directories of plugin.path cannot be read: %s.".formatted(e));
    }
  }

  static Path defaultDirectory() {
    return lib().resolveSibling("plugins");
  }

  /** Returns the installation's directory of jars. */
  private static Path lib() {
    URL jar = PluginPath.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(URI.create(jar.toString())).resolve("..").normalize();
  }

  private void addPlugin(Path directory, int depth, Map<Path, PluginLoader> found)
      throws IOException {
    List<Path> jars = jarsIn(directory, depth);
    if (!jars.isEmpty()) {
      // The directories come first, so that an operator's file replaces a default in a jar.
      List<Path> classPath =
          Stream.concat(Stream.of(directory, directory.resolve("conf")), directories.stream())
              .filter(Files::isDirectory)
              .distinct()
              .collect(Collectors.toCollection(ArrayList::new));
      classPath.addAll(jars);
      found.putIfAbsent(
          directory.toRealPath(), new PluginLoader(directory.toString(), classPath, shared));
    }
  }

  /** Lists a directory by name. Kubernetes keeps a second copy of each file in a hidden one. */
  private static List<Path> entriesOf(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> listed = Files.list(directory)) {
      return listed
          .filter(entry -> !nameOf(entry).startsWith(".") && !nameOf(entry).equals("lost+found"))
          .sorted()
          .toList();
    }
  }

  private static String nameOf(Path entry) {
    return String.valueOf(entry.getFileName());
  }

  private static List<Path> jarsIn(Path directory, int depth) throws IOException {
    List<Path> jars = new ArrayList<>();
    for (Path entry : entriesOf(directory)) {
      if (nameOf(entry).endsWith(".jar")) {
        // The JDK would skip a jar that it cannot read, and only report a missing class.
        requireReadable(entry);
        jars.add(entry);
      } else if (depth > 1) {
        jars.addAll(jarsIn(entry, depth - 1));
      }
    }
    return jars;
  }

  private static void requireReadable(Path jar) throws IOException {
    try {
      new JarFile(jar.toString()).close();
    } catch (ZipException e) {
      throw new IOException(jar + " is not a complete jar", e);
    }
  }

  /** Creates one more plug-in from text in the form of the variable CLASSPATH. */
  PluginLoader openClassPath(String text) throws IOException {
    List<Path> classPath = new ArrayList<>();
    for (String entry : text.split(File.pathSeparator, -1)) {
      if (entry.equals("*") || entry.endsWith("/*")) {
        classPath.addAll(jarsIn(Path.of(entry.substring(0, entry.length() - 1)), 1));
      } else if (!entry.isEmpty()) {
        classPath.add(Path.of(entry));
      }
    }
    return new PluginLoader("CLASSPATH", classPath, shared);
  }

  /** Returns the plug-ins whose jars have a class. */
  List<PluginLoader> ownersOf(String className) {
    return plugins.stream().filter(plugin -> plugin.owns(className)).toList();
  }

  /** Returns whether the node has a class, even if it hides the class from plug-ins. */
  boolean nodeHas(String className) {
    return ofNode.getResource(SharedLibraries.fileOf(className)) != null;
  }

  /**
   * Finds the plug-in of classes that run together. Returns empty if no plug-in has any of them.
   *
   * @throws SettingsException if they are in several plug-ins
   */
  Optional<PluginLoader> findOwner(Collection<String> classNames) throws SettingsException {
    Map<PluginLoader, String> owners = new LinkedHashMap<>();
    for (String name : classNames) {
      List<PluginLoader> ofClass = ownersOf(name);
      if (ofClass.size() > 1) {
        throw new SettingsException("The class %s %s".formatted(name, describeCopies(ofClass)));
      }
      ofClass.forEach(owner -> owners.putIfAbsent(owner, name + " in " + owner.place()));
    }
    if (owners.size() > 1) {
      throw new SettingsException(
          "The classes %s run together. Put their jars into one subdirectory."
              .formatted(String.join(" and ", owners.values())));
    }
    return owners.keySet().stream().findAny();
  }

  /** Returns the context class loader for classes that run together. */
  PluginLoader contextOf(Collection<String> classNames) throws SettingsException {
    return findOwner(classNames).orElse(withoutJars);
  }

  private static String describeCopies(List<PluginLoader> owners) {
    return ("is both in %s and in %s. These are separate plug-ins, so remove one copy. Put plug-ins"
            + " that share classes into one subdirectory.")
        .formatted(owners.getFirst().place(), owners.get(1).place());
  }

  /**
   * Loads the class that a setting names from its plug-in, or else from the node. Runs none of its
   * code.
   */
  Class<?> find(NamedClass named) throws SettingsException {
    List<PluginLoader> owners = ownersOf(named.className());
    if (owners.size() > 1) {
      throw refusal(named, describeCopies(owners));
    }
    try {
      Class<?> found = (owners.isEmpty() ? ofNode : owners.getFirst()).loadClass(named.className());
      if (!ofNode.loadClass(named.type()).isAssignableFrom(found)) {
        throw refusal(named, "does not implement %s.".formatted(named.type()));
      }
      return found;
    } catch (ClassNotFoundException e) {
      throw refusal(
          named,
          "is in none of the %s jars in %s. Put the plug-in's jars there, or set plugin.path."
              .formatted(
                  plugins.stream().mapToInt(plugin -> plugin.jars().size()).sum(),
                  directories.stream().map(Path::toString).collect(Collectors.joining(" and "))));
    } catch (LinkageError e) {
      throw refusal(named, "cannot be loaded: %s.".formatted(PluginCalls.describe(e)));
    }
  }

  /**
   * Creates the error for a setting's class.
   *
   * @param predicate the rest of a sentence whose subject is the class
   */
  static SettingsException refusal(NamedClass named, String predicate) {
    return new SettingsException(
        "The setting %s names the class %s, which %s"
            .formatted(named.setting(), Printable.line(named.className(), 200), predicate));
  }

  @Override
  public void close() throws IOException {
    for (PluginLoader plugin : plugins) {
      plugin.close();
    }
    withoutJars.close();
    ofNode.close();
  }
}
