package io.barnabas.admin.declared;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.declared.YamlNode.AtLine;
import io.barnabas.admin.declared.YamlNode.Mapping;
import io.barnabas.admin.declared.YamlNode.Scalar;
import io.barnabas.admin.declared.YamlNode.Sequence;
import io.barnabas.world.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;

/**
 * A value of the file, with its line and the keys that lead to it. Each method that reads it throws
 * an {@link AdminException} with that place if it has another form.
 */
public final class Value {
  private static final int MAX_KEY_CHARACTERS = 250;

  private final String source;
  private final List<String> keys;
  private final AtLine content;

  Value(String source, List<String> keys, AtLine content) {
    this.source = source;
    this.keys = keys;
    this.content = content;
  }

  static String locate(String source, int line, List<String> keys, String sentence) {
    List<String> shown = keys.stream().map(it -> Printable.line(it, MAX_KEY_CHARACTERS)).toList();
    return "%s:%s: %s%s"
        .formatted(source, line, keys.isEmpty() ? "" : String.join(" > ", shown) + ": ", sentence);
  }

  /** Returns the sentence after this value's file, line and keys. */
  public String locate(String sentence) {
    return locate(source, content.line(), keys, sentence);
  }

  /** Returns the value under a key, or this value if it has no such key. */
  public Value childOrSelf(String key) {
    return get(key).orElse(this);
  }

  /** Returns this place with a further key, which names something that the file does not have. */
  public Value about(String name) {
    return child(name, new AtLine(line(), new Scalar("")));
  }

  int line() {
    return content.line();
  }

  /** The file and the line, such as shop.yaml:3. */
  String position() {
    return source + ":" + line();
  }

  /** Throws the reason at this place, if there is one. */
  void refuse(Optional<String> reason) {
    if (reason.isPresent()) {
      throw error(reason.get());
    }
  }

  AdminException error(String sentence) {
    return new AdminException(locate(sentence));
  }

  /** Runs code that knows nothing of the file, and adds this place to its failure. */
  <T> T locateFailure(Supplier<T> code) {
    try {
      return code.get();
    } catch (AdminException | ApiException e) {
      throw error(ErrorMessages.sentence(String.valueOf(e.getMessage())));
    }
  }

  Optional<Value> get(String key) {
    return content.node() instanceof Mapping mapping
        ? Optional.ofNullable(mapping.entries().get(key)).map(it -> child(key, it))
        : Optional.empty();
  }

  Value require(String key) {
    return get(key).orElseThrow(() -> error("The key %s is missing.".formatted(key)));
  }

  private Value child(String key, AtLine value) {
    return new Value(source, Stream.concat(keys.stream(), Stream.of(key)).toList(), value);
  }

  /** The entries of a mapping, in the order of the file. A missing value has none. */
  Map<String, Value> entries() {
    Map<String, Value> entries = new LinkedHashMap<>();
    if (content.node() instanceof Mapping mapping) {
      mapping.entries().forEach((key, value) -> entries.put(key, child(key, value)));
    } else if (!content.node().isNull()) {
      throw error("Write a mapping here, as in 'key: value' with a space after the colon.");
    }
    return entries;
  }

  Map<String, Value> entriesOf(String key) {
    return get(key).map(Value::entries).orElse(Map.of());
  }

  /** Checks that this is a mapping without other keys than these. */
  void allowKeys(List<String> known) {
    entries()
        .forEach((key, value) -> {
          if (!known.contains(key)) {
            throw value.error("There is no such key. Use one of: %s.".formatted(join(known)));
          }
        });
  }

  /** Returns which of these keys the mapping has. It must have exactly one. */
  String onlyKeyOf(List<String> choices) {
    List<String> present = choices.stream().filter(key -> get(key).isPresent()).toList();
    if (present.size() != 1) {
      throw error("Give exactly one of these keys: %s.".formatted(join(choices)));
    }
    return present.getFirst();
  }

  private static String join(List<String> words) {
    return String.join(", ", words);
  }

  /** The items of a list. A single value counts as a list of one, and an empty one has none. */
  List<Value> items() {
    return switch (content.node()) {
      case Sequence all -> all.items().stream().map(it -> new Value(source, keys, it)).toList();
      case Scalar(String text) when text.isEmpty() -> List.of();
      case Scalar _, Mapping _ -> List.of(this);
    };
  }

  List<Value> itemsOf(String key) {
    return get(key).map(Value::itemsUnlessNull).orElse(List.of());
  }

  List<Value> itemsUnlessNull() {
    return content.node().isNull() ? List.of() : items();
  }

  String text() {
    if (content.node() instanceof Scalar(String text)) {
      return text;
    }
    throw error("Write one value here. Put text that begins with { or [ in quotes.");
  }

  String nonEmptyText() {
    if (text().isEmpty()) {
      throw error("The value is missing.");
    }
    return text();
  }

  /** Reads a name, which must not differ from another only in invisible characters. */
  String visibleText(String noun) {
    refuse(VisibleText.defect(noun, text()));
    return text();
  }

  /** Reads a number from 1 on. A leading zero is refused, because YAML 1.1 reads it as octal. */
  int positiveNumber(int max) {
    if (!text().matches("[1-9][0-9]{0,9}") || Long.parseLong(text()) > max) {
      throw error("Write a whole number from 1 to %s, without leading zeros.".formatted(max));
    }
    return Integer.parseInt(text());
  }

  /** Whether the mapping has this key with the value true. */
  boolean isTrue(String key) {
    Optional<Value> flag = get(key);
    if (flag.isPresent() && !flag.get().text().matches("(?i)true|false")) {
      throw flag.get().error("Write true or false.");
    }
    return flag.isPresent() && Boolean.parseBoolean(flag.get().text());
  }
}
