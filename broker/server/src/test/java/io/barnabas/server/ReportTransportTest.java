package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Feature;
import io.barnabas.api.Handler;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.Route;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.pipeline.RequestPipeline;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.metadata.security.AlterClientQuotas;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tags.OperationFields;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;

/** The way of a query through the pipeline, with operations that the test controls. */
class ReportTransportTest {
  /** The queries that one user may have in progress. The rest of the 64 is kept for other users. */
  private static final int QUERIES_PER_USER = 48;

  private record Text(String text) {}

  private record Repeat(int times) implements Query<Text> {}

  private static final class EmptyCluster extends Handler<DescribeClusterRequestData> {
    EmptyCluster() {
      super(ApiKeys.DESCRIBE_CLUSTER, 0, 2);
    }

    @Override
    public void handle(DescribeClusterRequestData request, Call call) {
      call.respond(new DescribeClusterResponseData().setClusterId("cluster"));
    }
  }

  private record Fixture(ApiHandler<DescribeClusterRequestData> handler) {
    @SuppressWarnings("unchecked")
    static Fixture of(ControlNode node, Supplier<List<Operation>> operations) {
      AuditLog audit = new AuditLog(node.world().clock(), new AuditTrail(node.world(), 1, false));
      RequestPipeline pipeline =
          new RequestPipeline(
              node.world(),
              node.controller(),
              Admission.UNLIMITED,
              node.quotas(),
              audit,
              Optional.empty());
      pipeline.install(
          List.of(
              new Feature() {
                @Override
                public List<Route<?>> routes() {
                  return List.of(Route.local(new EmptyCluster()));
                }

                @Override
                public List<Operation> operations() {
                  return operations.get();
                }
              }));
      return new Fixture(
          (ApiHandler<DescribeClusterRequestData>)
              Objects.requireNonNull(
                  pipeline
                      .handlersByListener(1, Set.of(), "CONTROLLER")
                      .apply("PLAINTEXT")
                      .get(ApiKeys.DESCRIBE_CLUSTER)));
    }

    FakeCall send(DescribeClusterRequestData request) {
      FakeCall call = new FakeCall(2);
      handler.handle(request, call);
      return call;
    }

    FakeCall send(Query<?> query) {
      var request = OperationFields.toDescribeClusterRequest(query);
      return send(request);
    }

    FakeCall send(String name, String json) {
      DescribeClusterRequestData request = new DescribeClusterRequestData();
      request
          .unknownTaggedFields()
          .add(new RawTaggedField(10_000, name.getBytes(StandardCharsets.UTF_8)));
      request
          .unknownTaggedFields()
          .add(new RawTaggedField(10_001, json.getBytes(StandardCharsets.UTF_8)));
      return send(request);
    }
  }

  private static List<Operation> repeating() {
    return List.of(
        Operation.of(
            Repeat.class,
            OperationAcl.BY_RESOURCE,
            (query, _) -> new Text("x".repeat(query.times()))));
  }

  private static Errors error(FakeCall call) {
    return Errors.forCode(call.await(DescribeClusterResponseData.class).errorCode());
  }

  @Test
  void aPlainRequestDoesNotTouchTheReporters() {
    ControlNode.run(node -> {
      Fixture fixture =
          Fixture.of(
              node,
              () -> {
                throw new AssertionError("asked for the operations");
              });
      assertThat(
              fixture
                  .send(new DescribeClusterRequestData())
                  .await(DescribeClusterResponseData.class)
                  .unknownTaggedFields())
          .isEmpty();
    });
  }

  @Test
  void aReportComesWithTheUsualResponseAndBadQueriesAreRefused() {
    ControlNode.run(node -> {
      Fixture fixture = Fixture.of(node, ReportTransportTest::repeating);
      DescribeClusterResponseData response =
          fixture.send("Repeat", "{\"times\":2}").await(DescribeClusterResponseData.class);
      assertThat(response.clusterId()).isEqualTo("cluster");
      assertThat(OperationFields.response(response, new Repeat(2))).contains(new Text("xx"));

      assertThat(error(fixture.send("Newer", "{}"))).isEqualTo(Errors.UNSUPPORTED_VERSION);
      assertThat(error(fixture.send("Repeat", "{"))).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(
              error(
                  fixture.send("Repeat", "{\"times\":2}" + " ".repeat(OperationRequest.MAX_BYTES))))
          .isEqualTo(Errors.INVALID_REQUEST);
      assertThat(error(fixture.send(new Repeat(Query.MAX_REPORT_BYTES))))
          .isEqualTo(Errors.MESSAGE_TOO_LARGE);
      assertThat(error(fixture.send(new Repeat(-1)))).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
      assertThat(error(fixture.send(new Repeat(1)))).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void theDeclaredAclIsCheckedBeforeTheHandlerRuns() {
    ControlNode.run(node -> {
      AtomicInteger served = new AtomicInteger();
      Operation guarded =
          Operation.of(
              Repeat.class,
              OperationAcl.DESCRIBE_CLUSTER,
              (_, _) -> new Text("x".repeat(served.incrementAndGet())));
      Fixture fixture = Fixture.of(node, () -> List.of(guarded));
      var request = OperationFields.toDescribeClusterRequest(new Repeat(1));
      FakeCall denied = new FakeCall(2, "c", (_, _, _) -> false);

      fixture.handler().handle(request, denied);

      assertThat(error(denied)).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
      assertThat(served).hasValue(0);
      assertThat(error(fixture.send(request))).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void slowReportsRunTwoAtATimeAndTooManyAreRefused() {
    ControlNode.run(node -> {
      AtomicInteger begun = new AtomicInteger();
      CompletableFuture<Text> gate = new CompletableFuture<>();
      Fixture fixture =
          Fixture.of(
              node,
              () ->
                  List.of(
                      Operation.of(
                          Repeat.class,
                          OperationAcl.BY_RESOURCE,
                          (_, _) -> {
                            begun.incrementAndGet();
                            return gate.join();
                          })));
      List<FakeCall> open =
          Stream.generate(() -> fixture.send(new Repeat(1))).limit(QUERIES_PER_USER).toList();
      assertThat(error(fixture.send(new Repeat(1)))).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
      assertThat(error(fixture.send(new DescribeClusterRequestData()))).isEqualTo(Errors.NONE);
      assertThat(open).allMatch(FakeCall::isHeld);

      assertThat(open).allMatch(call -> error(call) == Errors.REQUEST_TIMED_OUT);
      assertThat(begun).hasValue(2);
      assertThat(error(fixture.send(new Repeat(1)))).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);

      gate.complete(new Text(""));
      node.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
      assertThat(begun).as("nothing is computed for a client that has given up").hasValue(2);
      assertThat(error(fixture.send(new Repeat(1)))).isEqualTo(Errors.NONE);
    });
  }

  /** Tells when it is encoded. */
  record Large(String text, @Json.Ignore Runnable encoded) {
    @Override
    public String text() {
      encoded.run();
      return text;
    }
  }

  private record LargeQuery() implements Query<Large> {}

  @Test
  void reportsDoNotPileUpInTheHeapBehindOtherQueries() {
    ControlNode.run(node -> {
      AtomicInteger inHeap = new AtomicInteger();
      AtomicInteger most = new AtomicInteger();
      Operation operation =
          Operation.of(
              LargeQuery.class,
              OperationAcl.BY_RESOURCE,
              (_, _) -> {
                most.accumulateAndGet(inHeap.incrementAndGet(), Math::max);
                node.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(50));
                return new Large("", inHeap::decrementAndGet);
              });
      Fixture fixture = Fixture.of(node, () -> List.of(operation));
      List<FakeCall> open =
          Stream.generate(() -> fixture.send(new LargeQuery())).limit(QUERIES_PER_USER).toList();
      assertThat(open).allMatch(call -> error(call) == Errors.NONE);
      assertThat(most).hasValue(2);
    });
  }

  @Test
  void theWorkOnAReportCountsInTheRequestQuota() {
    ControlNode.run(node -> {
      node.controller()
          .submit(
              new AlterClientQuotas(
                  List.of(
                      new AlterClientQuotas.Alteration(
                          new ClientQuotaEntity(Map.of("user", "ANONYMOUS")),
                          List.of(
                              new AlterClientQuotas.Op("request_percentage", Optional.of(1.0))))),
                  false))
          .join();
      Fixture fixture =
          Fixture.of(
              node,
              () ->
                  List.of(
                      Operation.of(
                          Repeat.class,
                          OperationAcl.BY_RESOURCE,
                          (_, _) -> {
                            node.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
                            return new Text("");
                          })));
      assertThat(
              fixture.send(new Repeat(1)).await(DescribeClusterResponseData.class).throttleTimeMs())
          .isZero();
      assertThat(
              fixture.send(new Repeat(1)).await(DescribeClusterResponseData.class).throttleTimeMs())
          .isPositive();
    });
  }
}
