package io.barnabas.admin.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The metadata and the rules of a version, as the registry gives them. */
public record DataContract(
    @Json.OmitEmpty Optional<Json.Raw> metadata, @Json.OmitEmpty Optional<Json.Raw> ruleSet) {

  private record Rules(List<Rule> domainRules, List<Rule> encodingRules) {}

  private record Rule(
      Optional<String> name, Optional<String> kind, Optional<String> mode, boolean isDisabled) {
    /**
     * Returns whether the rule makes a serializer transform records when writing. Absent fields
     * have the defaults of Confluent's serializers.
     */
    boolean changesWrittenRecords() {
      return !isDisabled
          && kind.orElse("TRANSFORM").equals("TRANSFORM")
          && mode.orElse("WRITEREAD").startsWith("WRITE");
    }
  }

  /** Returns which of "metadata" and "rules" the contract has. */
  public List<String> parts() {
    return Stream.concat(metadata.map(_ -> "metadata").stream(), ruleSet.map(_ -> "rules").stream())
        .toList();
  }

  /**
   * Formats the metadata and the rules as indented JSON for display, or returns an empty string if
   * there are none.
   */
  String indented() {
    return parts().isEmpty() ? "" : Schemas.indented(SchemaType.JSON, Json.of(this));
  }

  /**
   * The names of the rules by which a serializer changes a record, as by encrypting fields.
   *
   * @throws AdminException if the rules are malformed
   */
  List<String> transformations() {
    try {
      Rules rules = Json.read(ruleSet.map(Json.Raw::text).orElse("{}"), Rules.class);
      return Stream.concat(rules.domainRules().stream(), rules.encodingRules().stream())
          .filter(Rule::changesWrittenRecords)
          .map(rule -> "'%s'".formatted(rule.name().orElse("")))
          .toList();
    } catch (InvalidJsonException e) {
      throw new AdminException("The schema's rules cannot be read. " + e.getMessage(), e);
    }
  }
}
