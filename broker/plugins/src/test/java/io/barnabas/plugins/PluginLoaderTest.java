package io.barnabas.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.security.auth.Subject;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class PluginLoaderTest {
  private static final String LIBRARY = "org.pcollections.Empty";

  @TempDir private Path directory = Path.of("target");

  /** Writes a jar with copies of classes that the node has too. */
  private void writeJar(String file, String... classes) throws IOException {
    Path jar = directory.resolve(file);
    Files.createDirectories(jar.getParent());
    try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (String name : classes) {
        String entry = name.replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(entry));
        try (InputStream in = ClassLoader.getSystemResourceAsStream(entry)) {
          in.transferTo(out);
        }
      }
    }
  }

  private PluginLoader open() throws SettingsException {
    return PluginLoader.open(List.of(directory.toString()));
  }

  @Test
  void librariesComeFromThePluginsButTheJdkKafkaAndSlf4jFromTheNode() throws Exception {
    List<Class<?>> shared = List.of(Subject.class, KafkaPrincipal.class, Logger.class);
    writeJar("opa/lib/library.jar", LIBRARY);
    writeJar("copies.jar", shared.stream().map(Class::getName).toArray(String[]::new));
    try (PluginLoader loader = open()) {
      assertThat(loader.loadClass(LIBRARY).getClassLoader()).isSameAs(loader);
      for (Class<?> type : shared) {
        assertThat(loader.loadClass(type.getName())).isSameAs(type);
      }
      assertThat(loader.runAsContext(() -> Thread.currentThread().getContextClassLoader()))
          .isSameAs(loader);
      assertThat(Thread.currentThread().getContextClassLoader()).isNotSameAs(loader);
    }
  }

  @Test
  void hiddenDirectoriesAreSkippedAndTheNodesLibrariesFillGaps() throws Exception {
    writeJar("..data/library.jar", LIBRARY);
    try (PluginLoader loader = open()) {
      assertThat(loader.loadClass(LIBRARY)).isSameAs(Class.forName(LIBRARY));
    }
  }

  @Test
  void aJarThatWasNotDownloadedCompletelyIsNamed() throws Exception {
    Files.writeString(directory.resolve("broken.jar"), "<html>404</html>");
    assertThatThrownBy(this::open).hasMessageContaining("broken.jar is not a complete jar");
  }

  @Test
  void aMissingClassAndAWrongInterfaceAreExplained() throws Exception {
    writeJar("library.jar", LIBRARY);
    String type = Authorizer.class.getName();
    try (PluginLoader loader = open()) {
      assertThatThrownBy(() -> loader.find(new NamedClass("a.b", "org.example.Missing", type)))
          .hasMessageContainingAll(
              "The setting a.b names the class org.example.Missing",
              "none of the 1 jars in " + directory);
      assertThatThrownBy(() -> loader.find(new NamedClass("a.b", LIBRARY, type)))
          .hasMessageContaining("does not implement " + type);
    }
  }
}
