package io.barnabas.mirror.control;

import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.Controller;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.reports.mirror.MirrorPartitionsQuery;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.World;
import java.util.function.Function;

/**
 * The parts of a node that the mirrors' loops use.
 *
 * @param led answers a query about the mirror partitions that this node leads, without going over
 *     the network
 */
public record MirrorLoopContext(
    World world,
    LiveSettings live,
    Controller controller,
    InternalClient client,
    AuditLog audit,
    SourceResources sources,
    Function<MirrorPartitionsQuery, MirrorPartitionsQuery.Page> led) {
  int nodeId() {
    return live.atStart().nodeId();
  }
}
