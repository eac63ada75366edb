package io.barnabas.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.security.auth.Subject;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class PluginPathTest {
  /** A class of a library that the node has. */
  private static final String LIBRARY = "org.pcollections.Empty";

  private static final String FIRST = "com.example.first.Plugin";
  private static final String SECOND = "com.example.second.Plugin";

  @TempDir private Path directory = Path.of("target");

  /** Writes a jar with classes that have no code, but refer to the classes in their lists. */
  private void writeJar(String file, Map<String, List<String>> classes) throws IOException {
    Path jar = directory.resolve(file);
    Files.createDirectories(jar.getParent());
    try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (Map.Entry<String, List<String>> type : classes.entrySet()) {
        out.putNextEntry(new JarEntry(SharedLibraries.fileOf(type.getKey())));
        out.write(
            ClassFile.of()
                .build(
                    ClassDesc.of(type.getKey()),
                    builder ->
                        type.getValue()
                            .forEach(
                                used -> builder.constantPool().classEntry(ClassDesc.of(used)))));
      }
    }
  }

  private void writeJar(String file, String className, String... used) throws IOException {
    writeJar(file, Map.of(className, List.of(used)));
  }

  private PluginPath open() throws SettingsException {
    return PluginPath.open(List.of(directory.toString()));
  }

  private void check(String className) throws SettingsException {
    new PluginJars()
        .checkClasses(
            List.of(directory.toString()),
            List.of(new NamedClass("a.b", className, Object.class.getName())));
  }

  @Test
  void eachSubdirectoryHasItsOwnLibrariesAndSoHaveLooseJars() throws Exception {
    writeJar("first/plugin.jar", FIRST);
    writeJar("first/lib/library-1.jar", LIBRARY);
    writeJar("second.jar", SECOND);
    writeJar("library-2.jar", LIBRARY);
    try (PluginPath path = open()) {
      PluginLoader first = path.contextOf(List.of(FIRST));
      PluginLoader second = path.contextOf(List.of(SECOND));
      assertThat(first.loadClass(LIBRARY).getClassLoader()).isSameAs(first);
      assertThat(second.loadClass(LIBRARY).getClassLoader()).isSameAs(second).isNotSameAs(first);
      assertThatThrownBy(() -> first.loadClass(SECOND)).isInstanceOf(ClassNotFoundException.class);
      assertThatThrownBy(() -> second.loadClass(FIRST)).isInstanceOf(ClassNotFoundException.class);

      assertThat(first.runAsContext(() -> Thread.currentThread().getContextClassLoader()))
          .isSameAs(first);
      assertThat(Thread.currentThread().getContextClassLoader()).isNotSameAs(first);
    }
  }

  @Test
  void theJdkKafkaAndSlf4jComeFromTheNode() throws Exception {
    writeJar("first/plugin.jar", FIRST);
    List<Class<?>> shared =
        List.of(
            Subject.class,
            KafkaPrincipal.class,
            Class.forName("net.jpountz.lz4.LZ4Factory"),
            Logger.class);
    for (Class<?> type : shared) {
      writeJar("first/" + type.getSimpleName() + ".jar", type.getName());
    }
    try (PluginPath path = open()) {
      for (Class<?> type : shared) {
        assertThat(path.contextOf(List.of(FIRST)).loadClass(type.getName())).isSameAs(type);
        assertThat(path.ownersOf(type.getName())).isEmpty();
      }
    }
  }

  @Test
  void theNodesOtherClassesResourcesAndServicesAreHidden() throws Exception {
    writeJar("first/plugin.jar", FIRST);
    writeJar("first/..data/library.jar", LIBRARY);
    String service = "META-INF/services/org.junit.platform.engine.TestEngine";
    try (PluginPath path = open()) {
      PluginLoader plugin = path.contextOf(List.of(FIRST));
      for (String name : List.of(LIBRARY, PluginPath.class.getName())) {
        assertThatThrownBy(() -> plugin.loadClass(name)).isInstanceOf(ClassNotFoundException.class);
      }
      for (String resource : List.of(service, SharedLibraries.fileOf(LIBRARY))) {
        assertThat(ClassLoader.getSystemResource(resource)).isNotNull();
        assertThat(plugin.getResource(resource)).isNull();
        assertThat(Collections.list(plugin.getResources(resource))).isEmpty();
      }
    }
  }

  @Test
  void aPluginFindsFilesInItsDirectoryInConfAndInTheDirectoriesOfThePath() throws Exception {
    writeJar("jars/first/plugin.jar", FIRST);
    writeJar("jars/second/plugin.jar", SECOND);
    Map<String, String> places = Map.of("a", "jars/first", "b", "jars/first/conf", "c", "etc");
    for (Map.Entry<String, String> file : places.entrySet()) {
      Path place = Files.createDirectories(directory.resolve(file.getValue()));
      Files.writeString(place.resolve(file.getKey()), file.getValue());
    }
    try (PluginPath path = PluginPath.open(List.of(directory + "/jars", directory + "/etc"))) {
      for (Map.Entry<String, String> file : places.entrySet()) {
        try (InputStream in = path.contextOf(List.of(FIRST)).getResourceAsStream(file.getKey())) {
          assertThat(in).asString(UTF_8).isEqualTo(file.getValue());
        }
      }
      assertThat(path.contextOf(List.of(SECOND)).getResource("a")).isNull();
    }
  }

  @Test
  void aClassThatTwoPluginsHaveIsRefusedButALinkIsNoSecondPlugin() throws Exception {
    writeJar("first/plugin.jar", FIRST);
    Files.createSymbolicLink(directory.resolve("link"), Path.of("first"));
    check(FIRST);

    writeJar("second/plugin.jar", FIRST);
    assertThatThrownBy(() -> check(FIRST))
        .hasMessageContainingAll(
            "The setting a.b", "both in " + directory + "/first and in " + directory + "/second");
  }

  @Test
  void classesThatRunTogetherMustBeInOnePlugin() throws Exception {
    writeJar("first/plugin.jar", FIRST);
    writeJar("second/plugin.jar", SECOND);
    try (PluginPath path = open()) {
      assertThat(path.contextOf(List.of(KafkaPrincipal.class.getName(), SECOND)).place())
          .endsWith("second");
      assertThatThrownBy(() -> path.contextOf(List.of(FIRST, SECOND)))
          .hasMessageContaining("Put their jars into one subdirectory");
    }
  }

  @Test
  void aLibraryThatThePluginsOwnCodeUsesMustBeInItsDirectory() throws Exception {
    String helper = "com.example.first.util.Helper";
    writeJar("first/plugin.jar", FIRST, helper, "kafka.server.KafkaConfig");
    writeJar("first/common.jar", helper, LIBRARY);
    assertThatThrownBy(() -> check(FIRST))
        .hasMessageContainingAll(
            "needs the class " + LIBRARY,
            "Add the jar with that class to " + directory + "/first",
            "cannot use the node's own libraries");

    writeJar("second/library.jar", LIBRARY);
    assertThatThrownBy(() -> check(FIRST))
        .hasMessageContaining("The jars in " + directory + "/second have it");

    writeJar("first/library.jar", LIBRARY, "org.example.optional.Library");
    check(FIRST);
  }

  /** No published jar has a relocated class, so an operator could not satisfy a refusal. */
  @Test
  void aPluginMayLackAnOptionalLibrary() throws Exception {
    String relocated = "com.example.first.shaded.netty.Log4jAdapter";
    writeJar(
        "first/plugin.jar",
        Map.of(
            FIRST, List.of("org.example.metrics.Registry", relocated),
            relocated, List.of("com.example.first.shaded.log4j.Logger")));
    check(FIRST);

    writeJar("first/plugin.jar", FIRST, "org.example.metrics.Registry", LIBRARY);
    assertThatThrownBy(() -> check(FIRST)).hasMessageContaining("needs the class " + LIBRARY);
  }

  @Test
  void twoVersionsOfALibraryInOnePluginAreRefused() throws Exception {
    writeJar("plugin.jar", FIRST);
    writeJar("core-1.0.jar", LIBRARY);
    writeJar("core-7.jar", "org.example.unrelated.Core");
    check(FIRST);

    // Some libraries have one jar for each platform, all with the same classes.
    writeJar("core-1.0-linux.jar", LIBRARY);
    check(FIRST);

    Files.delete(directory.resolve("core-1.0-linux.jar"));
    writeJar("core-1.1.jar", LIBRARY, "java.util.List");
    assertThatThrownBy(() -> check(FIRST))
        .hasMessageContainingAll("two versions of one library", "core-1.0.jar", "core-1.1.jar");
  }

  @Test
  void aCommandFindsClassesInJarsAndWildcardsOfTheClassPath() throws Exception {
    writeJar("first.jar", FIRST);
    writeJar("libs/second.jar", SECOND);
    String classPath = directory + "/first.jar:" + directory + "/libs/*";
    ClassLoader loader = ClientPlugins.findLoader(List.of(FIRST), classPath).orElseThrow();
    assertThat(loader.loadClass(SECOND).getClassLoader()).isSameAs(loader);
    assertThat(ClientPlugins.findLoader(List.of("org.example.Missing"), classPath)).isEmpty();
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
    try (PluginPath path = open()) {
      assertThatThrownBy(() -> path.find(new NamedClass("a.b", "org.example.Missing", type)))
          .hasMessageContainingAll(
              "The setting a.b names the class org.example.Missing",
              "none of the 1 jars in " + directory);
      assertThatThrownBy(() -> path.find(new NamedClass("a.b", LIBRARY, type)))
          .hasMessageContaining("does not implement " + type);
    }
  }
}
