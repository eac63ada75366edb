package io.barnabas.plugins;

import io.barnabas.settings.SettingsException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds the classes that the client settings of a command name, such as a login handler. */
public final class ClientPlugins {
  private ClientPlugins() {}

  /**
   * Returns the context class loader with which Kafka's clients find these classes. The jars of
   * CLASSPATH take precedence over the installation's plug-ins. Returns empty if neither has any of
   * the classes.
   *
   * @param classPath the value of the variable CLASSPATH
   */
  public static Optional<ClassLoader> findLoader(Collection<String> classNames, String classPath)
      throws SettingsException {
    // The loaders stay open, because the clients use them until the command ends.
    PluginPath installed = PluginPath.open(List.of());
    try {
      PluginLoader given = installed.openClassPath(classPath);
      return classNames.stream().anyMatch(given::owns)
          ? Optional.of(given)
          : installed.findOwner(classNames).map(ClassLoader.class::cast);
    } catch (IOException | InvalidPathException e) {
      throw new SettingsException("The jars of CLASSPATH cannot be read: %s.".formatted(e));
    }
  }

  /** Returns the sentence that tells a user where commands look for classes. */
  public static String advice() {
    return ("A command loads such classes from CLASSPATH, or from one subdirectory of %s."
            + " Put the jars there, with all of their libraries.")
        .formatted(PluginPath.defaultDirectory());
  }
}
