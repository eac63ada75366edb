package io.barnabas.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a schema ID stands for.
 *
 * @param metadata a JSON object, which only clients interpret
 * @param ruleSet likewise
 */
public record SchemaContent(
    SchemaType type,
    String text,
    List<Reference> references,
    Optional<String> metadata,
    Optional<String> ruleSet) {

  public SchemaContent {
    references = List.copyOf(references);
  }

  /** Reads the fields that requests and records share. Throws as {@link JsonObject} does. */
  public static SchemaContent read(JsonObject json) {
    String type = json.string("schemaType").orElse(SchemaType.AVRO.name());
    return new SchemaContent(
        Stream.of(SchemaType.values())
            .filter(each -> each.name().equals(type))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "The field schemaType must be AVRO, PROTOBUF or JSON.")),
        json.string("schema").orElseThrow(() -> JsonObject.missing("schema")),
        json.objects("references").stream().map(Reference::read).toList(),
        json.object("metadata").map(JsonObject::text),
        json.object("ruleSet").map(JsonObject::text));
  }

  /**
   * The fields for {@link #read}. Old clients refuse unknown fields, so empty ones are left out.
   */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (type != SchemaType.AVRO) {
      fields.put("schemaType", type);
    }
    if (!references.isEmpty()) {
      fields.put("references", references);
    }
    metadata.ifPresent(json -> fields.put("metadata", JsonObject.parse(json).fields()));
    ruleSet.ifPresent(json -> fields.put("ruleSet", JsonObject.parse(json).fields()));
    fields.put("schema", text);
    return fields;
  }

  public SchemaContent with(String otherText, List<Reference> otherReferences) {
    return new SchemaContent(type, otherText, otherReferences, metadata, ruleSet);
  }

  /** Takes the metadata and the rules of another version, unless this has its own. */
  public SchemaContent inheriting(SchemaContent other) {
    return new SchemaContent(
        type, text, references, metadata.or(other::metadata), ruleSet.or(other::ruleSet));
  }

  /** The MD5 that becomes a new schema's GUID. It leaves out the type, and proves no equality. */
  public UUID hash() {
    MessageDigest md5 = md5();
    md5.update(text.getBytes(UTF_8));
    for (Reference each : references) {
      md5.update((each.name() + each.subject()).getBytes(UTF_8));
      md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(each.version()).array());
    }
    metadata.ifPresent(json -> md5.update(json.getBytes(UTF_8)));
    ruleSet.ifPresent(json -> md5.update(json.getBytes(UTF_8)));
    ByteBuffer digest = ByteBuffer.wrap(md5.digest());
    return new UUID(digest.getLong(), digest.getLong());
  }

  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Each JDK has MD5", e);
    }
  }
}
