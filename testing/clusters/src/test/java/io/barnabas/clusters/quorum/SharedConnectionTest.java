package io.barnabas.clusters.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.forwarding.EnvelopeHandler;
import io.barnabas.api.forwarding.Forwarder;
import io.barnabas.api.simulated.ServedVersions;
import io.barnabas.control.Controller;
import io.barnabas.metadata.MetadataRecord.ControllerImage;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.cluster.RegisterController;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.ClientServer;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.net.server.ListenerBinding;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** One client's request must not harm other requests on the same connection. */
class SharedConnectionTest {
  private static final int NODES = 2;
  private static final int PORT = 9092;
  private static final String LISTENER = "PLAINTEXT";
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long TOPIC_NANOS = 50 * MILLISECOND_NANOS;
  private static final InetSocketAddress SOMEWHERE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 7_777);
  private static final KafkaPrincipal ALICE = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
  private static final Client CLIENT = new Client(1, LISTENER, SOMEWHERE, SOMEWHERE, ALICE);

  @FunctionalInterface
  private interface Script {
    void handle(ApiMessage request, Call call);
  }

  /** A handler of one API in all versions up to one. */
  private record Scripted(ApiKeys api, short newestVersion, Script script)
      implements ApiHandler<ApiMessage> {
    Scripted(ApiKeys api, Script script) {
      this(api, api.latestVersion(), script);
    }

    @Override
    public short oldestVersion() {
      return api.oldestVersion();
    }

    @Override
    public void handle(ApiMessage request, Call call) {
      script.handle(request, call);
    }
  }

  /**
   * Two nodes. The active controller creates topics slowly, and its other handlers have defects.
   */
  private static final class Cluster {
    final SimulatedWorld world;
    final SimulatedQuorum quorum;
    final List<QuorumMember> members =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(id -> new QuorumMember(id, new UUID(id, id), "n" + id, 9093))
            .toList();
    final List<Controller> controllers = new ArrayList<>();
    final List<Forwarder> forwarders = new ArrayList<>();
    final List<Peers> usual = new ArrayList<>();
    final List<Client> askedFor = new ArrayList<>();
    int begun;

    final Scripted topics = new Scripted(ApiKeys.CREATE_TOPICS, this::create);
    final Scripted removal = new Scripted(ApiKeys.REMOVE_RAFT_VOTER, (request, call) -> begun++);
    final Scripted broken =
        new Scripted(
            ApiKeys.DESCRIBE_QUORUM,
            (request, call) -> {
              throw new IllegalStateException("a defect, made for a test");
            });

    /** The active controller's release knows only the first version of this API. */
    final List<Short> elections = new ArrayList<>();

    final Scripted older =
        new Scripted(
            ApiKeys.ELECT_LEADERS,
            (short) 0,
            (request, call) -> {
              elections.add(call.version());
              call.respond(new ElectLeadersResponseData().setThrottleTimeMs(7));
            });

    Cluster(SimulatedWorld world) throws Exception {
      this.world = world;
      quorum = new SimulatedQuorum(world, SimulatedQuorumOptions.defaults(), members);
      for (int id = 1; id <= NODES; id++) {
        start(world.machine("n" + id), id);
      }
      register();
    }

    private void start(SimulatedMachine machine, int id) throws Exception {
      Controller controller =
          Controller.start(
              machine, quorum.open(machine, members.get(id - 1)), "cluster", cause -> {});
      controllers.add(controller);
      Peers peers = new Peers(machine, "usual", PeerLimits.forClients());
      usual.add(peers);
      Peers slow = new Peers(machine, "slow", PeerLimits.forClients());
      forwarders.add(
          new Forwarder(
              machine,
              controller,
              new Forwarder.Connections(peers, slow),
              id,
              LISTENER,
              Admission.UNLIMITED));
      ClientServer.start(
          machine,
          new ConnectionLimits(100, 1 << 20, 10 << 20, 60_000),
          List.of(new ListenerBinding(LISTENER, new InetSocketAddress(PORT))),
          ServedVersions.with(
              List.of(
                  new EnvelopeHandler(
                      controller,
                      Admission.UNLIMITED,
                      request ->
                          Stream.<ApiHandler<?>>of(topics, removal, broken, older)
                              .filter(each -> each.api() == request.api())
                              .findAny()),
                  topics,
                  removal,
                  broken,
                  older)));
    }

    private void register() {
      while (leader() == 0) {
        world.threads().sleep(10 * MILLISECOND_NANOS);
      }
      Controller active = controllers.get(leader() - 1);
      for (int id = 1; id <= NODES; id++) {
        List<Endpoint> endpoints = List.of(new Endpoint(LISTENER, LISTENER, "n" + id, PORT));
        active
            .submit(
                new RegisterController(
                    new ControllerImage(id, new Uuid(1, id), endpoints, List.of())))
            .join();
      }
      long version = active.image().version();
      controllers.forEach(controller -> controller.awaitVersion(version).join());
    }

    private int leader() {
      int leader = quorum.leader().orElse(0);
      return leader > 0 && controllers.get(leader - 1).isActive() ? leader : 0;
    }

    private void create(ApiMessage request, Call call) {
      askedFor.add(call.client());
      CreateTopicsResponseData response = new CreateTopicsResponseData();
      ((CreateTopicsRequestData) request)
          .topics()
          .forEach(each ->
              response
                  .topics()
                  .add(new CreateTopicsResponseData.CreatableTopicResult().setName(each.name())));
      // Longer than the least time that a forwarded request waits.
      long nanos =
          response.topics().find("hasty") == null ? TOPIC_NANOS : 2_000 * MILLISECOND_NANOS;
      var _ = world.clock().schedule(nanos, () -> call.respond(response));
    }

    /** Sends a request to the node that is not the active controller. */
    CompletableFuture<ApiMessage> forward(Scripted handler, ApiMessage request) {
      return forwarders
          .get(leader() % NODES)
          .forward(
              handler,
              new EnclosedRequest(handler.api(), handler.newestVersion(), 0, "test", request),
              CLIENT);
    }

    /** Sends a request to the active controller. */
    CompletableFuture<ApiMessage> forwardAtLeader(Scripted handler) {
      CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(10_000);
      return forwarders
          .get(leader() - 1)
          .forward(
              handler,
              new EnclosedRequest(handler.api(), handler.newestVersion(), 0, "test", request),
              CLIENT);
    }

    CompletableFuture<Errors> create(String name, int timeoutMs) {
      CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(timeoutMs);
      request.topics().add(new CreatableTopic().setName(name).setNumPartitions(1));
      return forward(topics, request)
          .thenApply(response ->
              Errors.forCode(
                  ((CreateTopicsResponseData) response).topics().find(name).errorCode()));
    }
  }

  @FunctionalInterface
  private interface Body {
    void run(Cluster cluster) throws Exception;
  }

  private static void simulate(Body body) {
    SimulatedWorld world =
        new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(10_000_000));
    world.run(() -> body.run(new Cluster(world)));
  }

  @Test
  void oneThatGivesUpSoonIsToldSoAndTheOthersAsTheyShould() {
    simulate(cluster -> {
      CompletableFuture<Errors> patient = cluster.create("patient", 10_000);
      CompletableFuture<Errors> hasty = cluster.create("hasty", 1);
      CompletableFuture<Errors> last = cluster.create("last", 10_000);
      assertThat(hasty.join()).isEqualTo(Errors.REQUEST_TIMED_OUT);
      assertThat(patient.join()).isEqualTo(Errors.NONE);
      assertThat(last.join()).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void aChangeOfVotersThatTakesLongHoldsNobodyUp() {
    simulate(cluster -> {
      CompletableFuture<ApiMessage> slow =
          cluster.forward(cluster.removal, new RemoveRaftVoterRequestData());
      while (cluster.begun == 0) {
        cluster.world.threads().sleep(MILLISECOND_NANOS);
      }
      assertThat(cluster.create("t", 1_000).join()).isEqualTo(Errors.NONE);
      assertThat(slow).isNotDone();
    });
  }

  @Test
  void theControllerKnowsWhoAskedTheOtherNodeAndFromWhere() {
    simulate(cluster -> {
      assertThat(cluster.create("t", 1_000).join()).isEqualTo(Errors.NONE);
      Client known = cluster.askedFor.getFirst();
      assertThat(known.principal()).isEqualTo(ALICE);
      assertThat(known.remoteAddress().getAddress()).isEqualTo(SOMEWHERE.getAddress());
    });
  }

  @Test
  void anOlderControllerIsAskedInTheVersionThatItKnows() {
    simulate(cluster -> {
      Scripted newer = new Scripted(ApiKeys.ELECT_LEADERS, cluster.older.script());
      ElectLeadersResponseData response =
          (ElectLeadersResponseData)
              cluster.forward(newer, new ElectLeadersRequestData().setTimeoutMs(1_000)).join();
      assertThat(response.throttleTimeMs()).isEqualTo(7);
      assertThat(cluster.elections).containsExactly((short) 0);
    });
  }

  @Test
  void whatAnOlderControllerCannotBeToldIsRefusedSo() {
    simulate(cluster -> {
      Scripted newer = new Scripted(ApiKeys.ELECT_LEADERS, cluster.older.script());
      // Version 0 can only elect preferred leaders.
      ElectLeadersRequestData unclean =
          new ElectLeadersRequestData().setTimeoutMs(1_000).setElectionType((byte) 1);
      ElectLeadersResponseData response =
          (ElectLeadersResponseData) cluster.forward(newer, unclean).join();
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
      assertThat(cluster.elections).isEmpty();
    });
  }

  @Test
  void aDefectIsTheResponseToItsOwnRequestAlone() {
    simulate(cluster -> {
      CompletableFuture<Errors> before = cluster.create("before", 10_000);
      CompletableFuture<ApiMessage> broken =
          cluster.forward(cluster.broken, new DescribeQuorumRequestData());
      CompletableFuture<Errors> after = cluster.create("after", 10_000);
      DescribeQuorumResponseData response = (DescribeQuorumResponseData) broken.join();
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
      assertThat(before.join()).isEqualTo(Errors.NONE);
      assertThat(after.join()).isEqualTo(Errors.NONE);
      assertThat(cluster.usual.stream().mapToInt(Peers::connectionCount).sum()).isEqualTo(1);
    });
  }

  @Test
  void aHandlerThatTakesItsTimeHoldsUpNoTimers() {
    simulate(cluster -> {
      SimulatedMachine machine = cluster.world.machine("n" + cluster.leader());
      AtomicInteger tries = new AtomicInteger();
      Scripted slow =
          new Scripted(
              ApiKeys.CREATE_TOPICS,
              (request, call) -> {
                boolean isFirst = tries.incrementAndGet() == 1;
                cluster.world.threads().sleep(isFirst ? 0 : 2_000 * MILLISECOND_NANOS);
                call.respond(created(isFirst ? Errors.NOT_CONTROLLER : Errors.NONE));
              });
      CompletableFuture<ApiMessage> response = cluster.forwardAtLeader(slow);
      long dueNanos = machine.clock().nanoTime() + 500 * MILLISECOND_NANOS;
      CompletableFuture<Long> ranNanos = new CompletableFuture<>();
      var _ =
          machine
              .clock()
              .schedule(
                  500 * MILLISECOND_NANOS, () -> ranNanos.complete(machine.clock().nanoTime()));
      assertThat(ranNanos.join() - dueNanos).isLessThan(100 * MILLISECOND_NANOS);
      assertThat(response.join()).isEqualTo(created(Errors.NONE));
      assertThat(tries).hasValue(2);
    });
  }

  private static CreateTopicsResponseData created(Errors error) {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    response
        .topics()
        .add(
            new CreateTopicsResponseData.CreatableTopicResult()
                .setName("t")
                .setErrorCode(error.code()));
    return response;
  }
}
