package io.barnabas.plugins;

import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** The class loader of one plug-in, which has its own versions of its libraries. Thread-safe. */
final class PluginLoader extends URLClassLoader {
  static {
    registerAsParallelCapable();
  }

  private final String place;
  private final List<Path> classPath;

  /**
   * Creates a loader that opens no file yet.
   *
   * @param place where the operator has put the jars, for messages
   * @param classPath jars and directories, in the order in which they are searched
   */
  PluginLoader(String place, List<Path> classPath, SharedLibraries shared)
      throws MalformedURLException {
    super("plug-in " + place, urls(classPath), shared);
    this.place = place;
    this.classPath = List.copyOf(classPath);
  }

  static URL[] urls(List<Path> classPath) throws MalformedURLException {
    URL[] urls = new URL[classPath.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = classPath.get(i).toUri().toURL();
    }
    return urls;
  }

  String place() {
    return place;
  }

  List<Path> jars() {
    return classPath.stream().filter(entry -> entry.toString().endsWith(".jar")).toList();
  }

  /** Returns whether this loader would define the class itself, and not take it from the node. */
  boolean owns(String className) {
    String file = SharedLibraries.fileOf(className);
    return findResource(file) != null && getParent().getResource(file) == null;
  }

  /**
   * Runs a plug-in's code with this loader as the context class loader, in which libraries look up
   * classes, files and service providers.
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
