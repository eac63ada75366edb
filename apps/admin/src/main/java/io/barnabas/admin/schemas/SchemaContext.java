package io.barnabas.admin.schemas;

import io.barnabas.admin.InvalidArgumentException;
import java.util.List;

/**
 * A context of the registry, which has its own subjects and IDs. {@code :.eu:orders-value} is the
 * subject {@code orders-value} of the context {@code .eu}.
 *
 * @param name begins with a dot; the default context has only that
 */
public record SchemaContext(String name) {
  private static final SchemaContext DEFAULT = new SchemaContext(".");
  private static final String QUALIFIER = ":.";

  /**
   * Parses the name of a context, which a user may write as {@code eu}, {@code .eu} or {@code
   * :.eu:}.
   */
  public static SchemaContext named(String text) {
    String name = text.replaceFirst("^:(.*):$", "$1");
    if (name.isEmpty() || name.contains(":")) {
      throw new InvalidArgumentException(
          "A context is named as in .eu, or . for the default one, not as '%s'.".formatted(text));
    }
    return new SchemaContext(name.startsWith(".") ? name : "." + name);
  }

  static SchemaContext ofSubject(String subject) {
    return subject.startsWith(QUALIFIER) ? new SchemaContext(subject.split(":", 3)[1]) : DEFAULT;
  }

  /**
   * Returns the context's subject prefix, such as {@code :.eu:}. Used as a subject in a request, it
   * stands for the whole context.
   */
  String prefix() {
    return ":" + name + ":";
  }

  /**
   * Returns the references with this context's prefix added to each unqualified subject, so that
   * they resolve the same way from any context.
   */
  List<SchemaText.Reference> qualified(List<SchemaText.Reference> references) {
    return references.stream()
        .map(it ->
            equals(DEFAULT) || it.subject().startsWith(QUALIFIER)
                ? it
                : new SchemaText.Reference(it.name(), prefix() + it.subject(), it.version()))
        .toList();
  }
}
