package io.barnabas.plugins;

import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a plug-in has each of its libraries, and only once, without running its code. The JVM
 * loads a class when it is first used, so it would report a gap only to the first client.
 */
record LibraryCheck(PluginPath path, PluginLoader plugin, NamedClass named) {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryCheck.class);

  /** How many parts of a package's name stand for its project, as in io.strimzi.kafka. */
  private static final int PROJECT_PARTS = 3;

  /**
   * Plug-ins support several releases of Kafka and Java, so they refer to classes of those that
   * they never use here.
   */
  private static final List<String> MAY_BE_ABSENT =
      List.of("kafka.", "org.apache.kafka.", "java.", "jdk.", "sun.");

  void run() throws IOException, SettingsException {
    requireOneVersionOfEach();
    List<String> missing = findMissingClasses();
    // The references do not show whether a library is optional. If the installation has it
    // elsewhere, the operator has probably counted on that copy, and can easily add another.
    for (String className : missing) {
      if (path.nodeHas(className) || !path.ownersOf(className).isEmpty()) {
        throw PluginPath.refusal(named, describeHiddenClass(className));
      }
    }
    if (!missing.isEmpty()) {
      LOG.warn(
          "The plug-in {} refers to the class {}, which cannot be loaded. Unless that library is"
              + " optional, add its jar to {}. A class of the JDK needs a complete JDK.",
          named.className(),
          Printable.line(missing.getFirst(), 200),
          plugin.place());
    }
  }

  private void requireOneVersionOfEach() throws IOException, SettingsException {
    List<Path> jars = plugin.jars();
    for (int i = 0; i < jars.size(); i++) {
      for (Path earlier : jars.subList(0, i)) {
        if (areVersionsOfOneLibrary(earlier, jars.get(i))) {
          throw PluginPath.refusal(
              named,
              ("has two versions of one library: %s and %s. Remove one of them, or give each"
                      + " plug-in its own subdirectory.")
                  .formatted(earlier, jars.get(i)));
        }
      }
    }
  }

  /**
   * Similar names prove nothing, because unrelated projects call their jars annotations or core.
   * Equal classes do no harm, and a library's jars for different platforms may have them.
   */
  private boolean areVersionsOfOneLibrary(Path first, Path second) throws IOException {
    String firstName = String.valueOf(first.getFileName());
    String secondName = String.valueOf(second.getFileName());
    if (firstName.equals(secondName)
        || !firstName.split("-\\d", 2)[0].equals(secondName.split("-\\d", 2)[0])) {
      return false;
    }
    try (var one = new JarFile(first.toString());
        var other = new JarFile(second.toString())) {
      return one.stream()
          .filter(entry -> {
            ZipEntry copy = other.getEntry(entry.getName());
            return copy != null && copy.getCrc() != entry.getCrc();
          })
          .map(JarEntry::getName)
          .filter(file -> file.endsWith(".class") && !file.endsWith("module-info.class"))
          .anyMatch(file -> plugin.getParent().getResource(file) == null);
    }
  }

  /**
   * Follows the references of the named class through the code of its own project. It does not
   * follow those of libraries, which refer to many optional ones.
   */
  private List<String> findMissingClasses() throws IOException, SettingsException {
    List<String> missing = new ArrayList<>();
    String project = projectOf(named.className());
    Set<String> seen = new HashSet<>(Set.of(named.className()));
    Deque<String> unread = new ArrayDeque<>(seen);
    while (!unread.isEmpty()) {
      for (String used : classesUsedBy(unread.remove())) {
        if (!seen.add(used) || MAY_BE_ABSENT.stream().anyMatch(used::startsWith)) {
          continue;
        }
        Optional<String> gap = findMissing(used);
        if (gap.isPresent()) {
          missing.add(gap.get());
        } else if (projectOf(used).equals(project) && plugin.owns(used)) {
          unread.add(used);
        }
      }
    }
    return missing;
  }

  private static String projectOf(String className) {
    String packageName = className.substring(0, Math.max(0, className.lastIndexOf('.')));
    return Stream.of(packageName.split("\\.", -1))
        .limit(PROJECT_PARTS)
        .collect(Collectors.joining("."));
  }

  private List<String> classesUsedBy(String className) throws IOException, SettingsException {
    List<String> used = new ArrayList<>();
    try (InputStream in = plugin.getResourceAsStream(SharedLibraries.fileOf(className))) {
      byte[] bytes = Objects.requireNonNull(in, className).readAllBytes();
      for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
        if (entry instanceof ClassEntry type && !type.asInternalName().startsWith("[")) {
          used.add(type.asInternalName().replace('/', '.'));
        }
      }
    } catch (IllegalArgumentException e) {
      throw PluginPath.refusal(
          named, "needs the class %s, whose file is corrupt: %s.".formatted(className, e));
    }
    return used;
  }

  /** Returns the name of the class, or of one of its supertypes, if the plug-in lacks that. */
  private Optional<String> findMissing(String className) throws SettingsException {
    try {
      Class<?> _ = plugin.loadClass(className);
      return Optional.empty();
    } catch (ClassNotFoundException _) {
      return Optional.of(className);
    } catch (NoClassDefFoundError e) {
      return Optional.of(String.valueOf(e.getMessage()).replace('/', '.'))
          .filter(supertype -> MAY_BE_ABSENT.stream().noneMatch(supertype::startsWith));
    } catch (LinkageError e) {
      throw PluginPath.refusal(named, "cannot be loaded: %s.".formatted(PluginCalls.describe(e)));
    }
  }

  private String describeHiddenClass(String missing) {
    String gap =
        "needs the class %s. Add the jar with that class to %s."
            .formatted(Printable.line(missing, 200), plugin.place());
    List<PluginLoader> others = path.ownersOf(missing);
    if (!others.isEmpty()) {
      return ("%s The jars in %s have it, but are another plug-in. Put plug-ins that pass objects"
              + " to each other into one subdirectory.")
          .formatted(gap, others.getFirst().place());
    }
    return gap + " A plug-in cannot use the node's own libraries.";
  }
}
