package io.barnabas.world.simulated.mutation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles the source files that planted bugs change, in memory and against the class path. */
final class MutationCompiler extends ForwardingJavaFileManager<JavaFileManager> {
  private static final List<String> OPTIONS = List.of("-g", "-parameters", "-proc:none", "-nowarn");

  private final JavaCompiler compiler;
  private final List<SafetyRule> rules;
  private final Map<String, MutatedSource> sources = new TreeMap<>();
  private final Map<String, ByteArrayOutputStream> classes = new HashMap<>();
  private final List<String> problems = new ArrayList<>();

  private MutationCompiler(JavaCompiler compiler, List<SafetyRule> rules) {
    super(compiler.getStandardFileManager(null, null, null));
    this.compiler = compiler;
    this.rules = rules;
  }

  /**
   * Returns the changed classes by name. The bugs are numbered from 1, in the order of the rules.
   *
   * @throws IllegalStateException that lists each bug that does not match or does not compile
   */
  static Map<String, byte[]> compile(List<SafetyRule> rules) throws IOException {
    try (var compilation = new MutationCompiler(ToolProvider.getSystemJavaCompiler(), rules)) {
      return compilation.run();
    }
  }

  private Map<String, byte[]> run() throws IOException {
    for (int bug = 1; bug <= rules.size(); bug++) {
      for (Mutation.Replacement replacement : rules.get(bug - 1).bug().replacements()) {
        try {
          source(replacement.className()).plant(bug, replacement);
        } catch (IllegalArgumentException e) {
          addProblem(bug, String.valueOf(e.getMessage()));
        } catch (ClassNotFoundException _) {
          addProblem(bug, "there is no class " + replacement.className());
        }
      }
    }
    if (!sources.isEmpty()) {
      compiler.getTask(null, this, this::report, OPTIONS, null, sources.values()).call();
    }
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          "These planted bugs no longer fit the source. Search the tests for each rule's text, and"
              + " update its Mutation so that it matches once and plants the same bug:\n"
              + String.join("\n", problems));
    }
    return classes.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().toByteArray()));
  }

  private MutatedSource source(String className) throws IOException, ClassNotFoundException {
    MutatedSource source = sources.get(className);
    if (source == null) {
      source = new MutatedSource(sourceFile(className), compiler, this);
      sources.put(className, source);
    }
    return source;
  }

  /** A class is loaded from a folder or a jar in the {@code target} folder of its module. */
  private static Path sourceFile(String className) throws ClassNotFoundException {
    Class<?> type = Class.forName(className, false, MutationCompiler.class.getClassLoader());
    Path built =
        Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    String root = built.endsWith("test-classes") ? "../src/test/java/" : "../src/main/java/";
    Path file = built.resolveSibling(root + className.replace('.', '/') + ".java").normalize();
    if (!Files.exists(file)) {
      throw new IllegalArgumentException(
          "%s has no source at %s; run Maven with -am".formatted(className, file));
    }
    return file;
  }

  private void report(Diagnostic<? extends JavaFileObject> diagnostic) {
    if (diagnostic.getKind() == Diagnostic.Kind.ERROR) {
      JavaFileObject file = diagnostic.getSource();
      addProblem(
          file instanceof MutatedSource source ? source.bugAt(diagnostic.getPosition()) : 0,
          "%s does not compile: %s"
              .formatted(file == null ? "it" : file.getName(), diagnostic.getMessage(Locale.ROOT)));
    }
  }

  private void addProblem(int bug, String problem) {
    problems.add("- " + (bug == 0 ? "" : '"' + rules.get(bug - 1).text() + "\": ") + problem);
  }

  @Override
  public JavaFileObject getJavaFileForOutput(
      Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
    return new SimpleJavaFileObject(sibling.toUri(), kind) {
      @Override
      public OutputStream openOutputStream() {
        return classes.computeIfAbsent(className, _ -> new ByteArrayOutputStream());
      }
    };
  }
}
