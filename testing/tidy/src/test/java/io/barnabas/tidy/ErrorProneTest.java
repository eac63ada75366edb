package io.barnabas.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The compiler's lint, Error Prone and NullAway warn of nothing. They run here, and write no
 * classes, because Maven's compiler plugin would load and warm them up anew for each module.
 */
class ErrorProneTest {
  private static final String OWN_CLASS_PATH = System.getProperty("java.class.path");
  private static final String OWN_RELEASE = Integer.toString(Runtime.version().feature());
  private static final Pattern RELEASE = Pattern.compile("<maven.compiler.release>([0-9]+)<");
  private static final List<String> OPTIONS =
      List.of(
          "-proc:none",
          // Error Prone looks for NullAway there. The classes still come from this JVM's own
          // loader.
          "-processorpath",
          OWN_CLASS_PATH,
          "-Xlint:all,-processing,-serial,-classfile,-options,-path",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true",
          String.join(
              " ",
              "-Xplugin:ErrorProne",
              "-Xep:NullAway:ERROR",
              "-Xep:DefaultLocale:ERROR",
              "-XepOpt:NullAway:OnlyNullMarked=true",
              "-XepOpt:NullAway:JSpecifyMode=true",
              "-XepOpt:NullAway:CustomInitializerAnnotations=org.openjdk.jmh.annotations.Setup"));

  static Stream<String> sourceDirectories() throws IOException {
    return Sources.modules().stream()
        .flatMap(module -> Stream.of("src/main/java", "src/test/java").map(module::resolve))
        .filter(Files::isDirectory)
        .map(Sources::name);
  }

  @ParameterizedTest
  @MethodSource("sourceDirectories")
  void theSourcesHaveNoWarnings(String name) throws IOException {
    Path directory = Sources.root().resolve(name);
    Path target = directory.resolve("../../../target").normalize();
    Path dependencies = target.resolve("analysis.classpath");
    assertThat(dependencies).as("written by a build of all modules with -Ptools").exists();
    String classPath =
        target.resolve("classes") + File.pathSeparator + Files.readString(dependencies).strip();
    List<Path> files = Sources.javaFilesIn(directory).toList();

    assertThat(files).isNotEmpty();
    assertThat(warnings(files, classPath, release(target.resolveSibling("pom.xml")))).isEmpty();
  }

  @Test
  void eachOfTheThreeChecksIsOn(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("Faulty.java"),
            """
            @org.jspecify.annotations.NullMarked
            class Faulty {
              java.util.List raw() { return java.util.List.of(); }
              String lower(String text) { return text.toLowerCase(); }
              String none() { return null; }
            }
            """);

    assertThat(String.join("\n", warnings(List.of(file), OWN_CLASS_PATH, OWN_RELEASE)))
        .contains("[rawtypes]", "[StringCaseLocaleUsage]", "[NullAway]");
  }

  /** The testkit's library is written for an older Java. */
  private static String release(Path pom) throws IOException {
    Matcher own = RELEASE.matcher(Files.readString(pom));
    return own.find() ? own.group(1) : OWN_RELEASE;
  }

  private static List<String> warnings(List<Path> sources, String classPath, String release)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    List<String> options =
        Stream.concat(OPTIONS.stream(), Stream.of("-cp", classPath, "-source", release)).toList();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(found, Locale.ROOT, UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      ((JavacTask) compiler.getTask(null, files, found, options, null, units)).analyze();
      return found.getDiagnostics().stream()
          .filter(each -> each.getKind() != Diagnostic.Kind.NOTE)
          .map(Object::toString)
          .toList();
    }
  }
}
