package io.barnabas.clusters.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Change;
import io.barnabas.admin.apply.Export;
import io.barnabas.admin.apply.Plan;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Inputs;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.world.simulated.DelayRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A cluster with an authorizer and a schema registry, and an operator with files to apply. */
final class ApplyRun extends ClusterRun implements Inputs {
  static final String PASSWORD = "correct horse";

  private static final Map<String, String> SETTINGS =
      Map.of(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users", "User:ANONYMOUS",
          "schema.registry.listener", "http://:8081",
          "offsets.topic.num.partitions", "1");

  private final Consumer<ApplyRun> body;
  private final Tools tools = new Tools(this);
  private @Nullable Admin counting;

  private ApplyRun(long seed, int nodes, Map<String, String> settings, Consumer<ApplyRun> body) {
    super(seed, nodes, settings);
    this.body = body;
  }

  static void run(long seed, int nodes, Consumer<ApplyRun> body) {
    run(seed, nodes, Map.of(), body);
  }

  static void run(long seed, int nodes, Map<String, String> more, Consumer<ApplyRun> body) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(more);
    new ApplyRun(seed, nodes, settings, body).carryOut();
  }

  @Override
  protected void runAll() {
    startNodes();
    body.accept(this);
  }

  @Override
  protected List<String> topics() {
    return List.of();
  }

  @Override
  public String schemaInFile(String path) {
    throw new AssertionError(path);
  }

  @Override
  public String passwordInFile(String path) {
    throw new AssertionError(path);
  }

  @Override
  public String variable(String name) {
    return PASSWORD;
  }

  Tools tools() {
    return tools;
  }

  Admin admin() {
    return counting == null ? tools.admin() : counting;
  }

  /** Runs an action, and returns how often it has called each method of the admin client. */
  Map<String, Integer> countCalls(Runnable action) {
    Map<String, Integer> calls = new TreeMap<>();
    InvocationHandler counter =
        (_, method, arguments) -> {
          calls.merge(method.getName(), 1, Integer::sum);
          return method.invoke(tools.admin(), arguments);
        };
    counting =
        (Admin)
            Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, counter);
    action.run();
    counting = null;
    return calls;
  }

  /** Sends a PUT request to the schema registry. */
  void put(String path, String body) {
    var response =
        tools.once(
            it -> it.ask(nodes().ids(), new SchemaRequest("PUT", path, body)).firstOrThrow());
    assertThat(response.status()).as(response.body()).isEqualTo(200);
  }

  Plan plan(Reports reports, String yaml, Plan.Options options) {
    return Plan.of(admin(), reports, Declaration.parse("f", yaml.getBytes(UTF_8), this), options);
  }

  <T> T withPlan(String yaml, Function<Plan, T> use) {
    return tools.once(reports -> use.apply(plan(reports, yaml, Plan.Options.defaults(_ -> {}))));
  }

  /** Previews a file from a machine whose reports take over a second for each round trip. */
  List<String> withSlowReports(String yaml) {
    for (int node : nodes().ids()) {
      world().slowDown("far", Nodes.machine(node), DelayRange.ofMicros(700_000, 800_000));
    }
    return new Tools(this, "far")
        .once(reports -> lines(plan(reports, yaml, Plan.Options.defaults(_ -> {}))));
  }

  List<String> preview(String yaml) {
    return withPlan(yaml, ApplyRun::lines);
  }

  /** Applies a file, and returns the lines of its changes. */
  List<String> apply(String yaml, boolean allowsDataLoss) {
    return withPlan(yaml, plan -> execute(plan, allowsDataLoss));
  }

  List<String> apply(String yaml) {
    return apply(yaml, false);
  }

  List<String> prune(String yaml, boolean allowsDataLoss) {
    Plan.Options options = new Plan.Options(false, true, Set.of(), 0, _ -> {}, _ -> {});
    return tools.once(reports -> execute(plan(reports, yaml, options), allowsDataLoss));
  }

  static List<String> execute(Plan plan, boolean allowsDataLoss) {
    assertThat(plan.execute(allowsDataLoss, _ -> {})).isEmpty();
    return lines(plan);
  }

  static List<String> lines(Plan plan) {
    return plan.changes().stream().map(Change::lines).flatMap(List::stream).toList();
  }

  /** Applies a file that must be refused without any change, and returns the reasons. */
  String refusal(String yaml) {
    String before = export();
    AdminException failure = catchThrowableOfType(AdminException.class, () -> apply(yaml));
    assertThat(failure).as("the refusal of %s", yaml).isNotNull();
    assertThat(export()).isEqualTo(before);
    return String.valueOf(failure.getMessage());
  }

  String export(String... prefixes) {
    return exportOf(prefixes).yaml();
  }

  List<String> omissions(String... prefixes) {
    return exportOf(prefixes).omissions();
  }

  private Export exportOf(String... prefixes) {
    return tools.once(reports ->
        Export.of(admin(), reports, List.of(prefixes), EnumSet.allOf(Section.class), _ -> {}));
  }

  Map<String, String> settingsOf(String topic) {
    return nodes().newest().configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic));
  }

  /** Writes records of this size to a topic's first partition. */
  void produce(String topic, int records, int bytes) {
    Uuid id = nodes().newest().topicByName(topic).orElseThrow().id();
    String leader = Nodes.machine(leader(topic, 0).orElseThrow());
    try (TestClient client =
        TestClient.connect(world(), InetSocketAddress.createUnresolved(leader, Nodes.PORT))) {
      for (int i = 0; i < records; i++) {
        assertThat(Requests.produce(client, id, 0, -1, bytes)).isEqualTo(Errors.NONE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
