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
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The content that a schema ID identifies: the schema's type, text, references, metadata and rules.
 *
 * @param metadata a JSON object as its record spells it; {@link #contract} parses it
 * @param ruleSet a JSON object as its record spells it; {@link #contract} parses it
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

  /**
   * Reads the schema fields that REST requests and stored records have in common. Throws an {@link
   * IllegalArgumentException} if one is missing or malformed.
   */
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
   * Returns the schema as JSON fields for a record or a response. Empty fields are omitted, because
   * old clients reject unknown fields.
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

  public SchemaContent with(DataContract contract) {
    return new SchemaContent(
        type,
        text,
        references,
        contract.metadata().map(each -> each.json().text()),
        contract.ruleSet().map(each -> each.json().text()));
  }

  public SchemaContent withoutContract() {
    return new SchemaContent(type, text, references, Optional.empty(), Optional.empty());
  }

  public boolean hasContract() {
    return metadata.isPresent() || ruleSet.isPresent();
  }

  /** Parses the metadata and the rules. */
  public DataContract contract() {
    return new DataContract(
        metadata.map(JsonObject::parse).map(Metadata::new),
        ruleSet.map(JsonObject::parse).map(RuleSet::new));
  }

  /** Whether both are equal, apart from the spelling of their metadata and rules. */
  public boolean isSameAs(SchemaContent other) {
    return withoutContract().equals(other.withoutContract()) && contract().equals(other.contract());
  }

  /**
   * Whether both decode records alike, as far as their texts show it without being parsed as
   * schemas. Other registries have stored one ID with different white space and orders of keys.
   */
  boolean decodesLike(SchemaContent other) {
    return type == other.type
        && Set.copyOf(references).equals(Set.copyOf(other.references))
        && (text.equals(other.text)
            || text.replaceAll("\\s", "").equals(other.text.replaceAll("\\s", ""))
            || isSameJson(text, other.text));
  }

  private static boolean isSameJson(String one, String other) {
    try {
      return JsonObject.parse(one).equals(JsonObject.parse(other));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /**
   * Returns the MD5 hash that becomes a new schema's GUID, as in Confluent's registry. It does not
   * cover the schema type, and equal hashes do not prove that schemas are equal.
   */
  public UUID hash() {
    MessageDigest md5 = digestOfSchema();
    DataContract contract = contract();
    if (contract.metadata().isPresent()) {
      md5.update((byte) 1);
      contract.metadata().get().digest(md5);
    }
    if (contract.ruleSet().isPresent()) {
      md5.update((byte) 1);
      contract.ruleSet().get().digest(md5);
    }
    return guidOf(md5.digest());
  }

  /** The GUID that releases up to {@code barnabas.version} 3 have computed. */
  UUID legacyHash() {
    MessageDigest md5 = digestOfSchema();
    metadata.ifPresent(json -> md5.update(json.getBytes(UTF_8)));
    ruleSet.ifPresent(json -> md5.update(json.getBytes(UTF_8)));
    return guidOf(md5.digest());
  }

  private MessageDigest digestOfSchema() {
    MessageDigest md5 = md5();
    md5.update(text.getBytes(UTF_8));
    for (Reference each : references) {
      md5.update((each.name() + each.subject()).getBytes(UTF_8));
      md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(each.version()).array());
    }
    return md5;
  }

  static UUID guidOf(byte[] md5) {
    if (md5.length != 2 * Long.BYTES) {
      throw new IllegalArgumentException("The field md5 must have 16 bytes.");
    }
    ByteBuffer bytes = ByteBuffer.wrap(md5);
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Each JDK has MD5", e);
    }
  }
}
