package io.barnabas.api.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Feature;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Route;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.RequestPipeline;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.Controller;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** A controller and a pipeline without connections, for the features that a test installs. */
public final class ControlNode {
  private static final QuorumMember SELF = new QuorumMember(1, new UUID(1, 1), "127.0.0.1", 9093);

  private final World world;
  private final LiveSettings settings;
  private final Controller controller;
  private final Replicas replicas;
  private final Quotas quotas;
  private final MetadataWriter writer;
  private final RequestPipeline pipeline;
  private final InternalClient client;
  private final List<Route<?>> routes = new ArrayList<>();

  /** What a test does with a node. */
  @FunctionalInterface
  public interface Body {
    void run(ControlNode node) throws Exception;
  }

  /** The replicas never follow the image, so a change that waits for them times out. */
  private ControlNode(
      World world, LiveSettings settings, Controller controller, Replicas replicas) {
    this.world = world;
    this.settings = settings;
    this.controller = controller;
    this.replicas = replicas;
    quotas = new Quotas(world.clock(), controller::image);
    writer = new MetadataWriter(world, controller, CompletableFuture::new);
    AuditLog audit = new AuditLog(world.clock(), new AuditTrail(world, 1, false));
    pipeline =
        new RequestPipeline(
            world, controller, Admission.UNLIMITED, quotas, audit, Optional.empty());
    client = new InternalClient(world, 1, "PLAINTEXT", pipeline);
  }

  /** Runs a test on a new standalone node with the id 1. */
  public static void run(Body body) {
    run(SettingCatalog.of(), body);
  }

  /** The same, with the defaults of features' settings. */
  public static void run(SettingCatalog catalog, Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> with(world, catalog, body))).isEqualTo(RunEnd.FINISHED);
  }

  private static void with(World world, SettingCatalog catalog, Body body) throws Exception {
    Path path = Path.of("/control");
    LiveSettings settings =
        new LiveSettings(catalog.parse(Map.of("log.dirs", "/control", "node.id", "1")));
    try (LogDirectory directory = LogDirectory.open(world, path, LogDirectoryOptions.defaults());
        Controller controller =
            Controller.start(
                world,
                SingleNodeQuorum.open(
                    world, SELF, path.resolve("quorum"), SingleNodeOptions.defaults()),
                "cluster",
                cause -> assertThat(cause).isNull());
        Replicas replicas =
            new Replicas(
                world,
                LogDirectories.of(directory),
                1,
                settings::topicDefaults,
                ReplicaLinks.none())) {
      controller
          .submit(
              RegisterBroker.standalone(
                  new RegisterBroker.Identity(
                      1, new Uuid(1, 1), Optional.empty(), List.of(), List.of(), List.of())))
          .join();
      body.run(new ControlNode(world, settings, controller, replicas));
    }
  }

  public static <Q extends ApiMessage, A extends ApiMessage> A ask(
      ApiHandler<Q> handler, int version, Q request, Class<A> type) {
    FakeCall call = new FakeCall(version);
    handler.handle(request, call);
    return call.await(type);
  }

  public World world() {
    return world;
  }

  public LiveSettings settings() {
    return settings;
  }

  public Controller controller() {
    return controller;
  }

  public Replicas replicas() {
    return replicas;
  }

  public Quotas quotas() {
    return quotas;
  }

  public MetadataWriter writer() {
    return writer;
  }

  public InternalClient client() {
    return client;
  }

  public ClusterImage image() {
    return controller.image();
  }

  /** Serves the APIs of these features, also to the internal client. */
  public void install(Feature... features) {
    List.of(features).forEach(feature -> routes.addAll(feature.routes()));
    pipeline.install(List.of(features));
  }

  /** Serves one API, also to the internal client. */
  public void install(Route<?> only) {
    install(
        new Feature() {
          @Override
          public List<Route<?>> routes() {
            return List.of(only);
          }
        });
  }

  /** The first route of an API among the installed features. No feature is started. */
  public Route<?> route(ApiKeys api) {
    return routes.stream().filter(route -> route.handler().api() == api).findFirst().orElseThrow();
  }

  /** The handler of an API, without the pipeline's steps. */
  @SuppressWarnings("unchecked")
  public ApiHandler<ApiMessage> handler(ApiKeys api) {
    return (ApiHandler<ApiMessage>) route(api).handler();
  }
}
