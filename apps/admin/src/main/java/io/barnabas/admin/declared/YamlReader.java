package io.barnabas.admin.declared;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.declared.YamlNode.AtLine;
import io.barnabas.admin.declared.YamlNode.Mapping;
import io.barnabas.admin.declared.YamlNode.Scalar;
import io.barnabas.admin.declared.YamlNode.Sequence;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Builds a tree from the events of the YAML parser, and enforces the limits meanwhile. Errors never
 * quote a value, because it may be a password.
 */
final class YamlReader {
  private static final int MAX_DEPTH = 16;

  /** The most keys and values of a file. An alias counts as all that it stands for. */
  private static final int MAX_NODES = 1_000_000;

  /** The most characters in all keys and values, counted in the same way. */
  private static final int MAX_CHARACTERS = 2 * Declaration.MAX_BYTES;

  private static final String MERGE_KEY = "<<";

  /** A no-break space or a typographic quote, which YAML would take as part of a name. */
  private static final Pattern PASTED = Pattern.compile("[\\u00a0\\u200b\\ufeff\\u2018-\\u201e]");

  private record Anchored(YamlNode node, long nodes, long characters) {}

  private final String source;
  private final Iterator<Event> events;
  private final Map<String, Anchored> anchors = new HashMap<>();
  private final List<String> keys = new ArrayList<>();
  private long nodes;
  private long characters;

  private YamlReader(String source, String text) {
    this.source = source;
    // With a smaller buffer, the time to scan a value grows with the square of its length.
    LoadSettings settings =
        LoadSettings.builder()
            .setBufferSize(text.length() + 1)
            .setCodePointLimit(Declaration.MAX_BYTES)
            .build();
    events = new Parse(settings).parseString(text).iterator();
  }

  /**
   * Reads a file with one document.
   *
   * @param source the file's name in errors
   * @throws AdminException if it is not YAML, or exceeds a limit
   */
  static Value read(String source, byte[] bytes) {
    if (bytes.length > Declaration.MAX_BYTES) {
      throw new AdminException(
          "%s has more than %s MiB. Split it into several files."
              .formatted(source, Declaration.MAX_BYTES >> 20));
    }
    String text = decode(source, bytes);
    YamlReader reader = new YamlReader(source, text);
    try {
      return new Value(source, List.of(), reader.readOnlyDocument());
    } catch (MarkedYamlEngineException e) {
      throw reader.syntaxError(e, text);
    } catch (ReaderException e) {
      throw reader.error(
          lineAt(text, text.indexOf(e.getCodePoint())),
          "YAML does not allow the character %s. Save the file as UTF-8 text."
              .formatted(nameOf(e.getCodePoint())));
    } catch (YamlEngineException e) {
      throw new AdminException("%s is not valid YAML: %s".formatted(source, e.getMessage()), e);
    }
  }

  private static String decode(String source, byte[] bytes) {
    try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      return reader.readAllAsString();
    } catch (IOException e) {
      throw new AdminException(
          "%s is neither UTF-8 nor UTF-16 with a byte order mark. Save it as UTF-8."
              .formatted(source),
          e);
    }
  }

  private AdminException syntaxError(MarkedYamlEngineException failure, String text) {
    int line = failure.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
    String context =
        failure
            .getContextMark()
            .filter(mark -> mark.getLine() + 1 != line)
            .map(mark -> ", %s from line %s".formatted(failure.getContext(), mark.getLine() + 1))
            .orElse("");
    int space = text.indexOf('\u00a0');
    String hint = space < 0 ? "" : " Line %s has a no-break space.".formatted(lineAt(text, space));
    if (hint.isEmpty() && String.valueOf(failure.getProblem()).startsWith("mapping values")) {
      hint = " Check the indentation and the space after each colon, also in the line before.";
    }
    return error(
        line, "This is not valid YAML: %s%s.%s".formatted(failure.getProblem(), context, hint));
  }

  private static int lineAt(String text, int index) {
    return (int) text.substring(0, index + 1).lines().count();
  }

  private AtLine readOnlyDocument() {
    AtLine document = new AtLine(1, new Scalar(""));
    while (events.hasNext()) {
      if (events.next() instanceof DocumentStartEvent) {
        AtLine next = read(events.next(), 0);
        if (document.node().isNull()) {
          document = next;
        } else if (!next.node().isNull()) {
          throw error(next.line(), "A second document begins here. Put it into its own file.");
        }
      }
    }
    return document;
  }

  private AtLine read(Event event, int depth) {
    int line = event.getStartMark().orElseThrow().getLine() + 1;
    if (event instanceof AliasEvent alias) {
      Anchored target = anchors.get(alias.getAlias().getValue());
      if (target == null) {
        throw error(line, "No complete anchor precedes this alias. Put text with * in quotes.");
      }
      count(line, target.nodes(), target.characters());
      return new AtLine(line, target.node());
    }
    long nodesBefore = nodes;
    long charactersBefore = characters;
    YamlNode node =
        event instanceof ScalarEvent scalar
            ? readScalar(scalar, line)
            : readCollection((CollectionStartEvent) event, line, depth + 1);
    Anchored anchored = new Anchored(node, nodes - nodesBefore, characters - charactersBefore);
    ((NodeEvent) event).getAnchor().ifPresent(name -> anchors.put(name.getValue(), anchored));
    return new AtLine(line, node);
  }

  private Scalar readScalar(ScalarEvent event, int line) {
    String text = event.getValue();
    if (event.getTag().filter(tag -> !tag.equals("tag:yaml.org,2002:str")).isPresent()) {
      throw tagError(line);
    } else if (event.isPlain() && PASTED.matcher(text).lookingAt()) {
      throw error(
          line,
          "This text begins with %s, a special space or quote. Type a plain one."
              .formatted(nameOf(text.codePointAt(0))));
    }
    count(line, 1, text.length());
    return new Scalar(text);
  }

  private YamlNode readCollection(CollectionStartEvent start, int line, int depth) {
    if (start.getTag().isPresent()) {
      throw tagError(line);
    } else if (depth > MAX_DEPTH) {
      throw error(line, "This is nested more than %s levels deep.".formatted(MAX_DEPTH));
    }
    count(line, 1, 0);
    if (start instanceof MappingStartEvent) {
      return readMapping(depth);
    }
    List<AtLine> items = new ArrayList<>();
    for (Event next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
      AtLine item = read(next, depth);
      // An unset variable in a template leaves such an item. As a prefix, it would match all names.
      if (next instanceof ScalarEvent scalar && scalar.isPlain() && scalar.getValue().isEmpty()) {
        throw error(item.line(), "This item of the list is empty. Fill it in, or remove it.");
      }
      items.add(item);
    }
    return new Sequence(items);
  }

  private Mapping readMapping(int depth) {
    Map<String, AtLine> entries = new LinkedHashMap<>();
    Map<String, AtLine> merged = new LinkedHashMap<>();
    for (Event next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
      AtLine key = read(next, depth);
      if (!(key.node() instanceof Scalar(String name))) {
        throw error(key.line(), "A key must be text. Put it in quotes.");
      }
      keys.add(name);
      AtLine value = new AtLine(key.line(), read(events.next(), depth).node());
      if (name.equals(MERGE_KEY) && next instanceof ScalarEvent scalar && scalar.isPlain()) {
        mergeInto(merged, value);
      } else {
        AtLine first = entries.putIfAbsent(name, value);
        if (first != null) {
          throw error(key.line(), "This key is already in line %s.".formatted(first.line()));
        }
      }
      keys.removeLast();
    }
    merged.forEach(entries::putIfAbsent);
    return new Mapping(entries);
  }

  private void mergeInto(Map<String, AtLine> merged, AtLine value) {
    for (AtLine each : value.node() instanceof Sequence all ? all.items() : List.of(value)) {
      if (!(each.node() instanceof Mapping mapping)) {
        throw error(value.line(), "Only mappings can be merged.");
      }
      mapping.entries().forEach(merged::putIfAbsent);
    }
  }

  private void count(int line, long moreNodes, long moreCharacters) {
    nodes += moreNodes;
    characters += moreCharacters;
    if (nodes > MAX_NODES || characters > MAX_CHARACTERS) {
      throw error(
          line,
          ("With its aliases expanded, the file has more than %s keys and values, or %s"
                  + " characters. Split it into several files.")
              .formatted(MAX_NODES, MAX_CHARACTERS));
    }
  }

  private static String nameOf(int codePoint) {
    return String.format(Locale.ROOT, "U+%04X", codePoint);
  }

  private AdminException tagError(int line) {
    return error(line, "YAML tags are not supported. Put text that begins with ! in quotes.");
  }

  private AdminException error(int line, String sentence) {
    return new AdminException(Value.locate(source, line, keys, sentence));
  }
}
