package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.security.Authorizer;
import io.barnabas.metadata.security.Authorizer.Subject;
import io.barnabas.metadata.security.Authorizer.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourcePattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas acls test}. */
@Command(
    name = "test",
    description = {
      "Say whether a user may do something, and which rule decides.",
      "The exit code is 0 if the user may, 1 if not."
    })
final class AclsTest extends ClusterCommand {
  private static final int FORBIDDEN = 1;

  @Option(names = "--user", required = true, paramLabel = "NAME", description = "The user.")
  private String user = "";

  @Mixin private AclResource resource = new AclResource();

  @Option(names = "--host", paramLabel = "ADDRESS", description = "The user's address.")
  private String host = "127.0.0.1";

  @Parameters(index = "0", paramLabel = "OPERATION", description = "Such as read or write.")
  private String operation = "";

  private boolean isAllowed;

  /**
   * The access rules by which a cluster's nodes decide.
   *
   * @param isEnforced whether the nodes refuse anything
   */
  private record Rules(SecurityImage security, Authorizer authorizer, boolean isEnforced) {}

  @Override
  void run(Cluster cluster, Output out) {
    ResourcePattern pattern = resource.require();
    AclOperation asked = AclResource.operation(operation);
    Rules rules;
    try (Admin admin = cluster.admin(AclsCommand.CLIENT_ID)) {
      rules = rules(admin);
    }
    Subject subject = new Subject(AclResource.principal(user), host);
    Verdict verdict =
        rules
            .authorizer()
            .decide(rules.security(), subject, asked, pattern.resourceType(), pattern.name());
    isAllowed = verdict.isAllowed();
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("allowed", verdict.isAllowed());
      json.put("enforced", rules.isEnforced());
      json.put("reason", verdict.reason().name());
      verdict.rule().ifPresent(rule -> json.put("rule", AclTable.json(rule)));
      out.json(json);
      return;
    }
    out.line(
        "%s %s %s %s: %s."
            .formatted(
                subject.principal(),
                verdict.isAllowed() ? "may" : "may not",
                AclResource.text(asked),
                AclResource.text(pattern),
                reason(verdict)));
    if (!rules.isEnforced()) {
      out.line("The cluster does not enforce its rules yet: authorizer.class.name is not set.");
    }
  }

  @Override
  int exitCode() {
    return isAllowed ? 0 : FORBIDDEN;
  }

  private static Rules rules(Admin admin) {
    List<MetadataRecord> facts = new ArrayList<>();
    for (AclBinding rule : Cluster.await(admin.describeAcls(AclBindingFilter.ANY).values())) {
      facts.add(new MetadataRecord.AclAdded(new Uuid(0, facts.size()), rule));
    }
    Node node = Cluster.await(admin.describeCluster().nodes()).iterator().next();
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
    Config settings =
        Objects.requireNonNull(
            Cluster.await(admin.describeConfigs(List.of(broker)).all()).get(broker));
    return new Rules(
        ClusterImage.empty("").apply(facts).security(),
        new Authorizer(
            Arrays.stream(value(settings, "super.users").split(";", -1))
                .map(String::trim)
                .collect(Collectors.toSet()),
            Boolean.parseBoolean(value(settings, "allow.everyone.if.no.acl.found"))),
        !value(settings, "authorizer.class.name").isEmpty());
  }

  private static String value(Config settings, String name) {
    ConfigEntry entry = settings.get(name);
    return entry == null || entry.value() == null ? "" : entry.value();
  }

  private static String reason(Verdict verdict) {
    return switch (verdict.reason()) {
      case SUPER_USER -> "super.users names this user";
      case NO_RULES -> "there is no rule for this resource";
      case NO_RULE_FITS -> "no rule allows it";
      case RULE -> {
        AclBinding rule = verdict.rule().orElseThrow();
        yield "a rule says '%s %s %s on %s from %s'"
            .formatted(
                AclResource.text(rule.entry().permissionType()),
                rule.entry().principal(),
                AclResource.text(rule.entry().operation()),
                AclResource.text(rule.pattern()),
                rule.entry().host().equals("*") ? "any host" : rule.entry().host());
      }
    };
  }
}
