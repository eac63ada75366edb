package io.barnabas.schemas.outside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.Access;
import io.barnabas.reports.schemas.SchemaRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** The ACLs for an outside registry that has contexts. */
class OutsideCallTest {
  private static final String GUID = "/schemas/guids/00000000-0000-0000-0000-000000000001";
  private static final String MONEY = "/subjects/%3A.eu%3Amoney/versions/1";
  private static final String ORDER = "{'references':[{'name':'M','subject':'money','version':1}]}";
  private static final String OF_ORDERS = "[{'subject':':.eu:orders-value'}]";

  /** The ID 1 is that of salaries in the default context, and that of orders in .eu. */
  private static final Map<String, String> RESPONSES =
      Map.ofEntries(
          Map.entry("/schemas/ids/1/versions?deleted=true", "[{'subject':'salaries-value'}]"),
          Map.entry("/schemas/ids/1/versions?deleted=true&subject=orders-value", OF_ORDERS),
          Map.entry("/schemas/ids/1/versions?deleted=true&subject=%3A.eu%3A", OF_ORDERS),
          Map.entry("/schemas/ids/1?subject=orders-value", ORDER),
          Map.entry(GUID + "/ids", "[{'context':'.eu','id':1}]"),
          Map.entry(GUID, ORDER),
          Map.entry(MONEY, "{}"));

  private final KnownReferences known = new KnownReferences();

  private String getWithAclForOrders(String path) {
    Access access = describing("orders");
    OutsideCall.Sender registry =
        (sent, _, _) -> Objects.requireNonNull(RESPONSES.get(sent), sent).replace('\'', '"');
    return new OutsideCall(registry, known, KafkaPrincipal.ANONYMOUS, access, 0)
        .respond(new SchemaRequest("GET", path, ""));
  }

  @Test
  void anIdHasTheAclsOfItsContextsSubjectsAndBringsThatContextsReferences() {
    assertThatThrownBy(() -> getWithAclForOrders("/schemas/ids/1")).isInstanceOf(Refusal.class);
    assertThatThrownBy(() -> getWithAclForOrders(MONEY)).isInstanceOf(Refusal.class);
    assertThat(getWithAclForOrders("/schemas/ids/1?subject=orders-value")).contains("money");
    assertThat(getWithAclForOrders(MONEY)).isEqualTo("{}");
    assertThatThrownBy(() -> getWithAclForOrders("/subjects/money/versions/1"))
        .isInstanceOf(Refusal.class);
    assertThat(getWithAclForOrders(GUID)).contains("money");
  }

  private static Access describing(String topic) {
    return new Access() {
      @Override
      public boolean allows(AclOperation operation, ResourceType type, String name) {
        return name.equals(topic);
      }

      @Override
      public boolean allowsOnAnyResource(AclOperation operation, ResourceType type) {
        return true;
      }
    };
  }

  private String get(OutsideCall.Sender registry, Access access, String path) {
    return new OutsideCall(registry, known, KafkaPrincipal.ANONYMOUS, access, 0)
        .respond(new SchemaRequest("GET", path, ""));
  }

  @Test
  void aUserWithoutAnyAclCausesNoRequest() {
    OutsideCall.Sender registry =
        (path, _, _) -> {
          throw new AssertionError(path);
        };
    Access none = (_, _, _) -> false;
    assertThat(get(registry, none, "/subjects?offset=0&limit=9")).isEqualTo("[]");
    for (String path : List.of("/config", "/schemas/ids/1", GUID)) {
      assertThatThrownBy(() -> get(registry, none, path)).hasMessageContaining("needs an ACL");
    }
  }

  @Test
  void theRegistrysAddressIsShownOnlyWithDescribeOnTheCluster() {
    OutsideCall.Sender down =
        (_, _, _) -> {
          throw new Refusal(503, "http://inner: down");
        };
    assertThatThrownBy(() -> get(down, describing("orders"), "/config"))
        .isInstanceOf(Refusal.class)
        .hasMessageNotContaining("inner");
    assertThatThrownBy(() -> get(down, describing("kafka-cluster"), "/config"))
        .hasMessageContaining("inner");
  }
}
