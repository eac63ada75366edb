package io.barnabas.cluster.partitions;

import io.barnabas.api.Feature;
import io.barnabas.api.Route;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Disk;
import java.util.List;
import java.util.function.Supplier;

/** Describes this node's data directories, and moves replicas between them. */
public record LogDirsFeature(
    Disk disk,
    LiveSettings settings,
    Supplier<ClusterImage> images,
    Replicas replicas,
    LogDirectories directories)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    return List.of(
        Route.local(new DescribeLogDirsHandler(disk, images, settings, replicas, directories)),
        Route.local(new AlterReplicaLogDirsHandler(images, settings, replicas, directories))
            .audited(new PartitionChanges()));
  }
}
