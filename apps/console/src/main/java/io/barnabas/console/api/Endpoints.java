package io.barnabas.console.api;

import io.barnabas.console.endpoint.Endpoint;
import java.util.ArrayList;
import java.util.List;

/** The list of all endpoints that work on the cluster. */
public final class Endpoints {
  private Endpoints() {}

  public static List<Endpoint<?, ?>> all() {
    List<Endpoint<?, ?>> all = new ArrayList<>();
    all.addAll(ClusterEndpoints.all());
    all.addAll(TopicEndpoints.all());
    all.addAll(GroupEndpoints.all());
    all.addAll(RecordEndpoints.all());
    all.addAll(SchemaEndpoints.all());
    all.addAll(ChangeEndpoints.all());
    all.addAll(GroupChangeEndpoints.all());
    all.addAll(ClientEndpoints.all());
    all.addAll(UserEndpoints.all());
    all.addAll(AclEndpoints.all());
    all.addAll(QuotaEndpoints.all());
    all.addAll(ExplainEndpoints.all());
    return List.copyOf(all);
  }
}
