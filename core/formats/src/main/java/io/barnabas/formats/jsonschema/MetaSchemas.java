package io.barnabas.formats.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SchemaRegistry;
import io.barnabas.formats.json.JsonTrees;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The drafts' own meta-schemas. They are files in the validator's jar, so none is fetched. */
final class MetaSchemas {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "https?://json-schema\\.org/((?:draft-0[467]|draft/2019-09|draft/2020-12)/schema)");

  /** From 2019-09 on, a meta-schema refers to one file for each of its vocabularies. */
  private static final Pattern VOCABULARY =
      Pattern.compile("https://json-schema\\.org/(draft/(?:2019-09|2020-12)/meta/[a-z-]+)");

  private MetaSchemas() {}

  /** The file of the meta-schema that has this address. */
  static Optional<String> file(String address) {
    return firstGroup(ADDRESS, address);
  }

  /** The file for an address that a meta-schema refers to. */
  static Optional<String> vocabularyFile(String address) {
    return firstGroup(VOCABULARY, address);
  }

  private static Optional<String> firstGroup(Pattern pattern, String address) {
    return Optional.of(pattern.matcher(address)).filter(Matcher::matches).map(it -> it.group(1));
  }

  /** Returns a new tree, which the caller may change. */
  static JsonNode read(String file) {
    try (InputStream in = SchemaRegistry.class.getResourceAsStream("/" + file)) {
      String text = new String(Objects.requireNonNull(in, file).readAllBytes(), UTF_8);
      return JsonTrees.parseSchema(text, false, JsonTrees.newBudget());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
