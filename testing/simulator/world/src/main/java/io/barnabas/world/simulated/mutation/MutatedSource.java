package io.barnabas.world.simulated.mutation;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.SimpleJavaFileObject;
import org.jspecify.annotations.Nullable;

/**
 * A source file with planted bugs. A method gets one changed copy of its body for each bug, and
 * runs that copy while the bug is active. The original code keeps its line numbers.
 */
final class MutatedSource extends SimpleJavaFileObject {
  private static final String IF_ACTIVE = "if (" + ActiveMutation.class.getName() + ".number == ";

  /** Group 1 is a text block, a string, a character, a word or a symbol; the rest is ignored. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)\\s+|//[^\\n]*|/\\*.*?\\*/"
              + "|(\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"])*+\"|'(?:\\\\.|[^'])++'|\\w+|.)");

  /** The characters from {@code start} up to {@code end} become {@code code}. */
  private record Edit(int start, int end, String code) {}

  /** A method or constructor, the extent of its body with the braces, and the edits of each bug. */
  private record Method(String name, int start, int end, Map<Integer, List<Edit>> bugs) {}

  private final String original;
  private final List<Method> methods = new ArrayList<>();

  MutatedSource(Path file, JavaCompiler compiler, JavaFileManager files) throws IOException {
    super(file.toUri(), Kind.SOURCE);
    original = Files.readString(file);
    JavacTask task = (JavacTask) compiler.getTask(null, files, null, null, null, List.of(this));
    SourcePositions positions = Trees.instance(task).getSourcePositions();
    CompilationUnitTree unit = task.parse().iterator().next();
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
        if (method.getBody() != null) {
          int start = (int) positions.getStartPosition(unit, method.getBody());
          int end = (int) positions.getEndPosition(unit, method.getBody());
          methods.add(new Method(method.getName().toString(), start, end, new TreeMap<>()));
        }
        return null;
      }
    }.scan(unit, null);
  }

  /**
   * Adds a replacement to the bug with this number.
   *
   * @throws IllegalArgumentException unless its target occurs exactly once
   */
  void plant(int bug, Mutation.Replacement replacement) {
    List<Edit> matches = replacement.isWholeBody() ? bodies(replacement) : matches(replacement);
    String target = (replacement.isWholeBody() ? "the method " : "") + replacement.target();
    if (matches.size() != 1) {
      throw new IllegalArgumentException(
          "%s has %s matches of `%s`".formatted(replacement.className(), matches.size(), target));
    }
    Edit edit = matches.getFirst();
    methods.stream()
        .filter(method -> method.start() <= edit.start() && edit.end() <= method.end())
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("`" + target + "` is not in a method"))
        .bugs()
        .computeIfAbsent(bug, _ -> new ArrayList<>())
        .add(edit);
  }

  private List<Edit> bodies(Mutation.Replacement replacement) {
    return methods.stream()
        .filter(method -> method.name().equals(replacement.target()))
        .map(method -> new Edit(method.start() + 1, method.end() - 1, replacement.planted()))
        .toList();
  }

  private List<Edit> matches(Mutation.Replacement replacement) {
    List<MatchResult> tokens = tokens(original);
    List<String> words = tokens.stream().map(MatchResult::group).toList();
    List<String> wanted = tokens(replacement.target()).stream().map(MatchResult::group).toList();
    int length = wanted.size();
    return IntStream.rangeClosed(0, words.size() - length)
        .filter(at -> words.subList(at, at + length).equals(wanted))
        .mapToObj(at ->
            new Edit(
                tokens.get(at).start(), tokens.get(at + length - 1).end(), replacement.planted()))
        .toList();
  }

  private static List<MatchResult> tokens(String code) {
    return TOKEN.matcher(code).results().filter(token -> token.group(1) != null).toList();
  }

  @Override
  public String getCharContent(boolean ignoreEncodingErrors) {
    StringBuilder text = new StringBuilder(original);
    for (Method method : methods.reversed()) {
      if (!method.bugs().isEmpty()) {
        StringBuilder copies = new StringBuilder("{ ");
        method
            .bugs()
            .forEach((bug, edits) ->
                copies.append(IF_ACTIVE + bug + ") " + editedBody(method, edits) + " else "));
        text.insert(method.end(), " }").insert(method.start(), copies);
      }
    }
    return text.toString();
  }

  /** Returns the body with the edits, on one line. */
  private String editedBody(Method method, List<Edit> edits) {
    StringBuilder text = new StringBuilder(original.substring(0, method.end()));
    edits.stream()
        .sorted(Comparator.comparingInt(Edit::start).reversed())
        .forEach(edit -> text.replace(edit.start(), edit.end(), edit.code()));
    return TOKEN
        .matcher(text.substring(method.start()))
        .replaceAll(
            token -> token.group(1) == null ? " " : Matcher.quoteReplacement(token.group()));
  }

  /** Returns the number of the last bug whose code begins before a position, or 0 if none does. */
  int bugAt(long position) {
    String text = getCharContent(false);
    int at = text.lastIndexOf(IF_ACTIVE, (int) position);
    return at < 0 ? 0 : Integer.parseInt(text, at + IF_ACTIVE.length(), text.indexOf(')', at), 10);
  }
}
