package io.barnabas.tidy;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Measures methods with the compiler's own parser. */
final class MethodLengths {
  /**
   * A method.
   *
   * @param lines from its first annotation or modifier to its closing brace, without comment lines
   */
  record Method(Path file, long line, String name, long lines) {}

  private MethodLengths() {}

  /** All methods with a body in these files. */
  static List<Method> of(Collection<Path> files) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, manager, null, null, null, manager.getJavaFileObjectsFromPaths(files));
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      List<Method> methods = new ArrayList<>();
      for (CompilationUnitTree unit : task.parse()) {
        List<String> source = unit.getSourceFile().getCharContent(true).toString().lines().toList();
        new Scanner(unit, source, positions, methods).scan(unit, null);
      }
      return methods;
    }
  }

  private static final class Scanner extends TreeScanner<@Nullable Void, @Nullable Void> {
    private final CompilationUnitTree unit;
    private final List<String> source;
    private final SourcePositions positions;
    private final List<Method> found;

    Scanner(
        CompilationUnitTree unit,
        List<String> source,
        SourcePositions positions,
        List<Method> found) {
      this.unit = unit;
      this.source = source;
      this.positions = positions;
      this.found = found;
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
      if (method.getBody() != null) {
        LineMap lines = unit.getLineMap();
        long first = lines.getLineNumber(positions.getStartPosition(unit, method));
        long last = lines.getLineNumber(positions.getEndPosition(unit, method));
        Path file = Path.of(unit.getSourceFile().toUri());
        long codeLines = Sources.countCodeLines(source.stream().limit(last).skip(first - 1));
        found.add(new Method(file, first, method.getName().toString(), codeLines));
      }
      return super.visitMethod(method, null);
    }
  }
}
