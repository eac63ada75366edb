package io.barnabas.admin.pod;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.cluster.StopCheck;
import io.barnabas.admin.pod.PodStop.Decision;
import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three pods in virtual time. */
class PodStopTest {
  private static final int CLAIM_PORT = 9096;
  private static final int HTTP_PORT = 9404;
  private static final int LIMIT_SECONDS = 900;

  private SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<SimulatedMachine> pods = new ArrayList<>();
  private final Set<String> knownHosts = new HashSet<>(Set.of("pods", "service", "api"));
  private final Map<Integer, Decision> decisions = new HashMap<>();
  private final List<String> log = new ArrayList<>();
  private Supplier<List<String>> obstacles = List::of;
  private String httpStatus = "200";
  private PodStop.Resolver resolver = this::resolve;

  private interface Handler {
    void handle(Connection connection) throws IOException;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void podsThatAreDeletedTogetherStopOneAfterTheOther(long seed) {
    world = new SimulatedWorld(seed, SimulationOptions.defaults());
    startPods();
    List.of(0, 1, 2).forEach(this::delete);
    for (int stopped = 1; stopped <= 3; stopped++) {
      pass(60);
      assertThat(decisions.values()).hasSize(stopped).containsOnly(Decision.SAFE);
      decisions.keySet().stream()
          .map(pods::get)
          .filter(it -> !it.isCrashed())
          .forEach(it -> it.crash(CrashMode.KEEP_ALL));
    }
  }

  /** A sidecar closes at once if the pod refuses the connection, and late if the pod is gone. */
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aSidecarThatAcceptsAndClosesIsNoClaim(int afterSeconds) {
    startPods();
    listen(1, CLAIM_PORT, _ -> pods.get(1).threads().sleep(nanos(afterSeconds)));
    listen(2, CLAIM_PORT, connection -> connection.write(US_ASCII.encode("HTTP/1.1 503 No\r\n")));
    delete(0);
    pass(60);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.SAFE));
    assertThat(log).containsExactly("Node 0 may be stopped now.");
  }

  @Test
  void theSilentPortOfAnOlderPodIsAClaim() {
    startPods();
    listen(1, CLAIM_PORT, connection -> Connection.fill(connection, ByteBuffer.allocate(1_000)));
    delete(0);
    pass(120);
    assertThat(decisions).isEmpty();
    assertThat(log.getFirst())
        .endsWith(pods.get(1).address().getHostAddress() + " is stopping too.");
    pods.get(1).crash(CrashMode.KEEP_ALL);
    pass(60);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.SAFE));
  }

  @Test
  void theClaimOutlastsOlderPodsThatOnlyConnect() {
    startPods();
    delete(0);
    pass(10);
    InetSocketAddress claim = new InetSocketAddress(pods.getFirst().address(), CLAIM_PORT);
    for (int probe = 0; probe < 3; probe++) {
      assertThat(world.call(() -> Network.isListening(world.network(), claim, nanos(1)))).isTrue();
    }
    delete(1);
    pass(60);
    assertThat(decisions).containsOnlyKeys(0);
  }

  @Test
  void aSecondRunOfTheHookSharesTheClaimOfTheFirst() {
    startPods();
    delete(0);
    pass(10);
    assertThat(decisions.remove(0)).isEqualTo(Decision.SAFE);
    delete(0);
    pass(10);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.SAFE));
  }

  @Test
  void aPodThatTheClusterNeedsWaitsUntilTheLimit() {
    obstacles = () -> List.of("It is needed.");
    startPods();
    delete(0);
    pass(LIMIT_SECONDS - 10);
    assertThat(decisions).isEmpty();
    assertThat(log).contains("Node 0 waits to stop. It is needed.");
    pass(30);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.TIMED_OUT));
  }

  @Test
  void aFailedCheckIsRepeated() {
    obstacles =
        () -> {
          throw new AdminException("No node responds.");
        };
    startPods();
    delete(0);
    pass(60);
    assertThat(decisions).isEmpty();
    assertThat(log).contains("Node 0 waits to stop. No node responds.");
    obstacles = List::of;
    pass(10);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.SAFE));
  }

  @Test
  void aPodWithoutItsServiceStopsOnlyIfTheNameServerWorks() {
    knownHosts.clear();
    startPods();
    delete(0);
    pass(60);
    assertThat(decisions).isEmpty();
    knownHosts.add("api");
    pass(10);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.REMOVED));
  }

  @Test
  void aFailedLookupThatTheJvmHasCachedIsNoDeletedService() {
    obstacles = () -> List.of("It is needed.");
    startPods();
    Clock clock = pods.getFirst().clock();
    long cachedUntilNanos = world.call(clock::nanoTime) + nanos(1);
    resolver =
        host -> {
          if (host.equals("service") && clock.nanoTime() < cachedUntilNanos) {
            throw new UnknownHostException(host);
          }
          return resolve(host);
        };
    delete(0);
    pass(60);
    assertThat(decisions).isEmpty();
  }

  @Test
  void aNodeStopsUncheckedOnlyIfItStaysUnready() {
    obstacles = () -> List.of("It is needed.");
    httpStatus = "503";
    startPods();
    delete(0);
    pass(5);
    httpStatus = "200";
    pass(60);
    assertThat(decisions).isEmpty();
    httpStatus = "503";
    pass(30);
    assertThat(decisions).isEqualTo(Map.of(0, Decision.NOT_SERVING));
  }

  private void startPods() {
    for (int id = 0; id < 3; id++) {
      pods.add(world.machine("pod-" + id));
      listen(
          id,
          HTTP_PORT,
          connection -> {
            connection.read(ByteBuffer.allocate(1_000));
            connection.write(US_ASCII.encode("HTTP/1.1 " + httpStatus + "\r\n\r\n"));
            Connection.fill(connection, ByteBuffer.allocate(1_000));
          });
    }
  }

  private void listen(int id, int port, Handler handler) {
    SimulatedMachine pod = pods.get(id);
    Listener listener =
        world.call(() -> pod.network().listen(new InetSocketAddress(pod.address(), port)));
    pod.threads()
        .startVirtual(
            "port-" + port,
            () -> {
              while (true) {
                try (Connection connection = listener.accept()) {
                  handler.handle(connection);
                } catch (IOException _) {
                  // The client has closed its connection.
                }
              }
            });
  }

  private void delete(int id) {
    SimulatedMachine machine = pods.get(id);
    PodStop.Pod pod =
        new PodStop.Pod(
            id,
            new InetSocketAddress(machine.address(), CLAIM_PORT),
            new InetSocketAddress(machine.address(), HTTP_PORT),
            "pods",
            "service",
            "api");
    PodStop stop = new PodStop(machine, pod, resolver, () -> check(id), log::add);
    Duration limit = Duration.ofSeconds(LIMIT_SECONDS);
    machine.threads().startPlatform("hook", () -> decisions.put(id, stop.await(limit)));
  }

  private StopCheck.Readiness check(int id) {
    pods.get(id).threads().sleep(nanos(1));
    List<String> reasons = obstacles.get();
    return new StopCheck.Readiness(id, reasons.isEmpty(), reasons);
  }

  private List<InetAddress> resolve(String host) throws UnknownHostException {
    if (!knownHosts.contains(host)) {
      throw new UnknownHostException(host);
    }
    return pods.stream().map(SimulatedMachine::address).toList();
  }

  private void pass(int seconds) {
    world.runFor(nanos(seconds));
  }

  private static long nanos(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
