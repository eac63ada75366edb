package io.barnabas.plugins;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parent of every plug-in's class loader. It shows the JDK, Kafka with its compression codecs,
 * and SLF4J, whose objects pass between a node and its plug-ins. It hides the classes, resources
 * and service providers of all other libraries, so a release can change those. Thread-safe.
 */
final class SharedLibraries extends ClassLoader {
  private static final List<String> SHOWN =
      List.of(
          "org/apache/kafka/",
          "kafka/kafka-version.properties",
          "META-INF/services/org.apache.kafka.",
          "com/github/luben/zstd/",
          "net/jpountz/",
          "org/xerial/snappy/",
          "org/slf4j/");

  static {
    registerAsParallelCapable();
  }

  private final ClassLoader ofNode;

  SharedLibraries(ClassLoader ofNode) {
    super("shared libraries", getPlatformClassLoader());
    this.ofNode = ofNode;
  }

  /** Returns the name of the resource that holds a class. */
  static String fileOf(String className) {
    return className.replace('.', '/') + ".class";
  }

  private static boolean isShown(String resource) {
    return SHOWN.stream().anyMatch(resource::startsWith);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    return isShown(fileOf(name)) ? ofNode.loadClass(name) : super.findClass(name);
  }

  @Override
  protected @Nullable URL findResource(String name) {
    return isShown(name) ? ofNode.getResource(name) : null;
  }

  @Override
  protected Enumeration<URL> findResources(String name) throws IOException {
    return isShown(name) ? ofNode.getResources(name) : Collections.emptyEnumeration();
  }
}
