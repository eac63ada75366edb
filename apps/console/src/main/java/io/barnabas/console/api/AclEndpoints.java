package io.barnabas.console.api;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.AccessEffects;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AclChange;
import io.barnabas.admin.security.AclEffect;
import io.barnabas.admin.security.AclPreset;
import io.barnabas.admin.security.AclRules;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.security.AllowedOperations;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.Query;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.json.Json;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.resource.ResourcePatternFilter;

/**
 * The API endpoints that list, create and delete ACLs, and preview which access a change would
 * remove.
 */
final class AclEndpoints {
  private AclEndpoints() {}

  record AclSearch(Optional<String> user, Optional<String> search) {}

  /**
   * The matching ACLs and the authorizer's settings. The settings have strict defaults if the user
   * lacks DescribeConfigs on the cluster.
   */
  record AclList(
      List<Acl> acls,
      int total,
      boolean isEnforced,
      List<String> superUsers,
      boolean allowsWithoutAcl) {}

  /**
   * The resource whose allowed operations are requested: a topic, a group, or the cluster if both
   * are empty.
   */
  record Resource(Optional<String> topic, Optional<String> group) {}

  record PresetChoice(String program, String user, Optional<String> host, Optional<String> name) {}

  record PresetAcls(List<Acl> acls) {}

  record ShownAclEffect(@Json.Inline AclEffect preview, String state) {}

  record AclChanges(List<Acl> create, List<Acl> delete, boolean force, Optional<String> state) {
    AclChange change() {
      return AclChange.of(create, delete);
    }
  }

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/acls",
            "The ACLs of one user or of all, whose principal or resource contains a text.",
            AclSearch.class,
            AclList.class,
            AclEndpoints::list),
        Endpoint.state(
            "/operations",
            "What the ACLs allow the caller on a topic, on a group, or with neither on the"
                + " cluster.",
            Resource.class,
            AllowedOperations.class,
            AclEndpoints::operations),
        Endpoint.state(
            "/acls/preset",
            "The ACLs that a program needs: connect, streams, mirror-source, mirror-target,"
                + " schema-registry or console. Creates none.",
            PresetChoice.class,
            PresetAcls.class,
            (_, input) -> preset(input)),
        Endpoint.post(
            "/acls/effect",
            "What creating and deleting these ACLs would take away. Changes nothing.",
            AclChanges.class,
            ShownAclEffect.class,
            (caller, input) -> {
              AclEffect preview = preview(caller, input);
              return new ShownAclEffect(preview, AccessEffects.of(preview).state());
            }),
        Endpoint.post(
            "/acls",
            "Creates ACLs, then deletes exactly the given ones. A change after which the caller"
                + " could not manage ACLs needs force.",
            AclChanges.class,
            AclEffect.class,
            AclEndpoints::apply));
  }

  private static AclEffect preview(Caller caller, AclChanges input) {
    return input
        .change()
        .effect(caller.admin(), subject(caller), ClientEndpoints.busiestClients(caller));
  }

  private static AclEffect apply(Caller caller, AclChanges input) {
    input.state().ifPresent(it -> AccessEffects.of(preview(caller, input)).requireCoveredBy(it));
    return input.change().apply(caller.admin(), subject(caller), input.force());
  }

  private static AclList list(Caller caller, AclSearch input) {
    List<Acl> acls =
        Acls.list(caller.admin(), ResourcePatternFilter.ANY, input.user().map(Acl::principalOf))
            .stream()
            .filter(each -> ListFilter.matches(input.search(), each.principal(), each.resource()))
            .toList();
    AclRules rules = AclRules.readIfAllowed(caller.admin()).orElse(AclRules.STRICT);
    return new AclList(
        Json.prefixThatFits(acls, Query.MAX_REPORT_BYTES),
        acls.size(),
        rules.isEnforced(),
        rules.authorizer().superUsers().stream().sorted().toList(),
        rules.authorizer().allowsWithoutRules());
  }

  private static AllowedOperations operations(Caller caller, Resource input) {
    if (input.topic().isPresent() && input.group().isPresent()) {
      throw new InvalidArgumentException("Name a topic or a group, not both.");
    }
    return input
        .topic()
        .map(topic -> AllowedOperations.onTopic(caller.admin(), topic))
        .or(() -> input.group().map(group -> AllowedOperations.onGroup(caller.admin(), group)))
        .orElseGet(() -> AllowedOperations.onCluster(caller.admin()));
  }

  private static PresetAcls preset(PresetChoice input) {
    return new PresetAcls(
        Acls.sorted(
            AclPreset.of(input.program())
                .rules(Acl.principalOf(input.user()), input.host().orElse("*"), input.name())));
  }

  /**
   * Returns the principal and host against which brokers check the caller's ACLs. The host is this
   * node's address, from which the console's clients connect.
   */
  private static Subject subject(Caller caller) {
    String principal = "User:" + caller.user().orElse("ANONYMOUS");
    String clientId = caller.clientProperties().getProperty("client.id");
    String host =
        caller.reports().askAny(ClientsQuery.all().ofClients(List.of(clientId))).first().stream()
            .flatMap(report -> report.clients().stream())
            .filter(each -> each.key().principal().equals(principal) && each.connections() > 0)
            .map(each -> each.key().host())
            .findFirst()
            .orElse(caller.anyBroker().host());
    return new Subject(principal, host);
  }
}
