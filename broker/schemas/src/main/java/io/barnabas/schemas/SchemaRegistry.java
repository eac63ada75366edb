package io.barnabas.schemas;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.Origin;
import io.barnabas.net.http.HttpServer;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.schemas.rest.NormalForms;
import io.barnabas.schemas.rest.RestRequest;
import io.barnabas.schemas.service.HttpAccess;
import io.barnabas.schemas.service.RegistryPages;
import io.barnabas.schemas.service.RestService;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.schemas.state.SchemaIndex;
import io.barnabas.schemas.topic.Decider;
import io.barnabas.schemas.topic.RegistryNode;
import io.barnabas.schemas.topic.SchemaWrite;
import io.barnabas.schemas.topic.Snapshot;
import io.barnabas.schemas.topic.TopicClient;
import io.barnabas.schemas.topic.TopicFollower;
import io.barnabas.schemas.topic.TopicWriter;
import io.barnabas.schemas.topic.WriteForwarder;
import io.barnabas.schemas.topic.WriteGuard;
import io.barnabas.schemas.validation.KnownSchemas;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles, starts and stops the registry on a node that has one. Thread-safe. */
public final class SchemaRegistry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);

  /**
   * The maximum number of HTTP connections to the registry. Each producer and consumer of an
   * application may keep one open.
   */
  private static final int MAX_CONNECTIONS = 512;

  /**
   * How long a registry request that arrives over the Kafka protocol may wait. Such an operation
   * must finish within four seconds.
   */
  private static final long OPERATION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final RegistryNode node;
  private final HttpAccess http;
  private final TopicClient client;
  private final TopicFollower follower;
  private final WriteGuard guard;
  private final TopicWriter writer;
  private final WriteForwarder forwarder;
  private final RestService service;
  private final KnownSchemas known;

  public SchemaRegistry(RegistryNode node, HttpAccess http) {
    this.node = node;
    this.http = http;
    client = new TopicClient(node);
    follower = new TopicFollower(node, client);
    guard = new WriteGuard(node, client);
    Decider decider =
        new Decider(
            guard, new NormalForms(), node.world().heap().of(SchemaDeclarations.PARSED_SCHEMAS));
    writer = new TopicWriter(node, follower, guard, decider);
    forwarder = new WriteForwarder(node, writer);
    service = new RestService(node, follower, decider, forwarder);
    known = new KnownSchemas(node.world().clock(), follower);
  }

  void start(Lifecycle lifecycle) {
    follower.start();
    HttpServer server =
        new HttpServer(
            node.world(), http.listener(), new RegistryPages(node, http, service), MAX_CONNECTIONS);
    lifecycle.add("The schema registry's requests", server);
    LOG.info("The schema registry is at {}", http.url());
  }

  Operation forwardedWriteOperation() {
    return Operation.async(
        SchemaWrite.class, OperationAcl.NODES, (write, _) -> writer.submit(write));
  }

  CompletableFuture<SchemaResponse> serve(SchemaRequest request, Call call) {
    CompletableFuture<SchemaResponse> response = new CompletableFuture<>();
    Client client = call.client().withOrigin(new Origin.SchemaRegistry(Optional.empty()));
    node.world()
        .threads()
        .startVirtual(
            "barnabas-schemas-request",
            () ->
                response.complete(
                    service.serve(
                        new RestRequest(request, true), client, OPERATION_TIMEOUT_NANOS)));
    return response;
  }

  KnownSchemas known() {
    return known;
  }

  Supplier<SchemaStats> stats() {
    return () -> {
      Optional<Snapshot> loaded = follower.loaded();
      Registry registry = loaded.map(Snapshot::registry).orElse(Registry.EMPTY);
      SchemaIndex index = registry.index();
      return new SchemaStats(
          index.ids().size(),
          index.versions().size(),
          loaded.map(Snapshot::skippedRecords).orElse(0L),
          registry.unsupported().count(),
          loaded.filter(each -> guard.whyReadOnly(each).isEmpty()).isPresent());
    };
  }

  /**
   * Stops the registry. The forwarder and the client are closed before the follower's thread is
   * joined, because that thread may be waiting for them.
   */
  @Override
  public void close() {
    follower.stop();
    forwarder.close();
    client.close();
    follower.join();
  }
}
