package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;

/** Prints access rules. */
final class AclTable {
  private AclTable() {}

  static void print(Collection<AclBinding> rules, String ifNone, Output out) {
    List<AclBinding> sorted =
        rules.stream()
            .sorted(
                Comparator.comparing((AclBinding rule) -> rule.entry().principal())
                    .thenComparing(rule -> AclResource.text(rule.pattern()))
                    .thenComparing(rule -> rule.entry().operation()))
            .toList();
    if (out.isJson()) {
      out.json(sorted.stream().map(AclTable::json).toList());
      return;
    }
    Table table = new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "HOST");
    for (AclBinding rule : sorted) {
      table.add(
          rule.entry().principal(),
          AclResource.text(rule.entry().permissionType()),
          AclResource.text(rule.entry().operation()),
          AclResource.text(rule.pattern()),
          rule.entry().host());
    }
    out.line(sorted.isEmpty() ? ifNone : table);
  }

  static Map<String, Object> json(AclBinding rule) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("principal", rule.entry().principal());
    json.put("permission", AclResource.text(rule.entry().permissionType()));
    json.put("operation", AclResource.text(rule.entry().operation()));
    json.put("resourceType", rule.pattern().resourceType().name());
    json.put("resourceName", rule.pattern().name());
    json.put("patternType", rule.pattern().patternType().name());
    json.put("host", rule.entry().host());
    return json;
  }
}
