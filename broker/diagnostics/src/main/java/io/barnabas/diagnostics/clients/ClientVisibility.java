package io.barnabas.diagnostics.clients;

import io.barnabas.api.AccessChecks;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.Refusal.Denial;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Filters the client table by what one caller's ACLs allow it to see. A resource's name needs
 * DESCRIBE on that resource, even for the caller's own clients, because a client that asks by topic
 * ID may not know the name.
 *
 * @param seesCluster whether the caller has DESCRIBE on the cluster, which also allows it to
 *     describe ACLs
 */
record ClientVisibility(String principal, Access access, boolean seesCluster) {
  static ClientVisibility of(Call call) {
    Access access = call.access();
    return new ClientVisibility(
        call.client().principal().toString(),
        access,
        access.allowsInListing(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME));
  }

  boolean maySee(ClientKey client) {
    return seesCluster || client.principal().equals(principal);
  }

  ClientReport visiblePart(ClientReport client) {
    return client.withDetails(
        visible(client.produced()),
        visible(client.fetched()),
        client.refusals().stream().map(this::visiblePart).toList());
  }

  private List<TopicTraffic> visible(List<TopicTraffic> topics) {
    return topics.stream().filter(each -> AccessChecks.showsTopic(access, each.topic())).toList();
  }

  /**
   * Returns the refusal without the details that the caller may not see. If the resource is hidden,
   * so is the error message, because it may repeat the resource's name.
   */
  private Refusal visiblePart(Refusal refusal) {
    boolean isShown = refusal.resource().filter(this::maySee).isPresent();
    return new Refusal(
        refusal.api(),
        refusal.error(),
        refusal.resource().filter(_ -> isShown),
        isShown ? refusal.partition() : OptionalInt.empty(),
        isShown ? refusal.offset() : OptionalLong.empty(),
        refusal.message().filter(_ -> isShown),
        refusal.denial().map(this::visiblePart),
        refusal.count(),
        refusal.firstMs(),
        refusal.lastMs());
  }

  private boolean maySee(Refusal.Resource resource) {
    ResourceType type = ResourceType.valueOf(resource.type());
    return type == ResourceType.CLUSTER
        || access.allowsInListing(AclOperation.DESCRIBE, type, resource.name());
  }

  private Denial visiblePart(Denial denial) {
    return seesCluster
        ? denial
        : new Denial(denial.operation(), Refusal.Reason.UNKNOWN, Optional.empty());
  }
}
