package io.barnabas.schemas.rest;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The endpoints with which tools identify a registry. */
final class ServerMetadata {
  private record Scope(List<String> path, Map<String, String> clusters) {}

  private record Identity(Scope scope, String id) {}

  private record Release(String version, String commitId) {}

  private ServerMetadata() {}

  static Outcome id(RestCall call) {
    Map<String, String> clusters = new TreeMap<>();
    clusters.put("kafka-cluster", call.service().clusterId());
    clusters.put("schema-registry-cluster", "schema-registry");
    return Outcome.of(new Identity(new Scope(List.of(), clusters), ""));
  }

  static Outcome version() {
    String version = ServerMetadata.class.getPackage().getImplementationVersion();
    return Outcome.of(
        new Release(
            Objects.requireNonNullElse(version, "unknown"),
            System.getProperty("barnabas.commit", "unknown")));
  }
}
