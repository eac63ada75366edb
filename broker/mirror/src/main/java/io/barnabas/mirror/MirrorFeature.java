package io.barnabas.mirror;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.Controller;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.mirror.control.MirrorLoopContext;
import io.barnabas.mirror.control.MirrorLoops;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.net.Access;
import io.barnabas.net.sasl.KerberosIdentity;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.mirror.MirrorPartitionsQuery;
import io.barnabas.reports.mirror.MirrorsQuery;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Adds mirrors to a node, which copy topics from other clusters with the same offsets. It serves no
 * Kafka API of its own. Until the cluster has a mirror, it only checks each new metadata image.
 */
public final class MirrorFeature implements Feature {
  private final World world;
  private final Controller controller;
  private final LedPartitions led;
  private final MirrorReports reports;
  private final MirrorLoopContext node;

  /**
   * Creates the feature without starting any thread.
   *
   * @param world must have the plain network, which has none of this cluster's credentials
   * @param kerberos the node's credentials for sources with Kerberos, if it has any
   */
  public MirrorFeature(
      World world,
      LiveSettings live,
      Controller controller,
      Replicas replicas,
      InternalClient client,
      AuditLog audit,
      Optional<KerberosIdentity> kerberos) {
    this.world = world;
    this.controller = controller;
    SourceResources sources = new SourceResources(world, live.atStart(), kerberos);
    led = new LedPartitions(world, live.atStart().nodeId(), replicas, sources);
    reports = new MirrorReports(controller::image, led);
    node =
        new MirrorLoopContext(
            world,
            live,
            controller,
            client,
            audit,
            sources,
            query -> reports.partitions(query, Access.UNLIMITED));
  }

  @Override
  public List<Operation> operations() {
    var commands = new MirrorRequestHandler(world, controller, node.sources());
    return List.of(
        Operation.inReassignments(MirrorRequest.class, TaggedField.MIRROR_REQUEST, commands)
            .forwarded()
            .audited(new MirrorChanges()),
        Operation.of(
            MirrorsQuery.class,
            OperationAcl.onCluster(AclOperation.DESCRIBE),
            (query, call) -> reports.mirrors(query, call.access())),
        Operation.of(
            MirrorPartitionsQuery.class,
            OperationAcl.onCluster(AclOperation.DESCRIBE),
            (query, call) -> reports.partitions(query, call.access())));
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    controller.onImage(lifecycle.add("The mirrors' copiers", led)::accept);
    MirrorLoops loops = lifecycle.add("The mirrors' loops", new MirrorLoops(node));
    controller.onImage(_ -> loops.reconcileLoops());
    controller.onLeadership(_ -> loops.reconcileLoops());
  }

  /** All mirrors and their topics, for this node's metrics. Does no I/O. */
  public MirrorsReport report() {
    return reports.all();
  }
}
