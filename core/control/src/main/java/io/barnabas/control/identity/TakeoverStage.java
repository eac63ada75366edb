package io.barnabas.control.identity;

import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * How far a data directory is on its way from Apache Kafka to Barnabas, or back. While it is half
 * done, its {@code meta.properties} names the stage, and has a version that both refuse.
 */
public enum TakeoverStage {
  /** The directory has no identity, or does not exist. */
  UNUSED,
  /** Kafka has formatted it. */
  KAFKAS,
  /** Some of Kafka's files are in {@link KafkaFiles#FOLDER}, and Barnabas has none. */
  MOVING,
  /** All of Kafka's files are in that folder, and Barnabas's are incomplete. */
  BUILDING,
  /** It is a node's, and Kafka's files are kept. */
  TAKEN_OVER,
  /** It is a node's, without files of Kafka. */
  OWN;

  /** A folder beside the cluster metadata, with the state that the first quorum begins with. */
  public static final String INITIAL_METADATA = "takeover";

  private static final String PROPERTY = "barnabas.takeover";

  /** Looks at a directory, and changes nothing. */
  public static TakeoverStage of(Disk disk, Path directory) throws IOException {
    if (!DirectoryIdentity.isIn(disk, directory)) {
      return UNUSED;
    }
    Properties properties = MetaProperties.load(disk, directory.resolve(MetaProperties.NAME));
    for (TakeoverStage stage : List.of(MOVING, BUILDING)) {
      if (stage.name().equals(properties.getProperty(PROPERTY))) {
        return stage;
      }
    }
    if (properties.containsKey(MetaProperties.FORMAT_NAME)) {
      return KafkaFiles.existIn(disk, directory) ? TAKEN_OVER : OWN;
    }
    // The first releases state no format either. Kafka's file begins with the date.
    DirectoryContent content = DirectoryContent.of(disk, directory);
    boolean isKafkas = content.isKafkas() || MetaProperties.hasDate(disk, directory);
    return isKafkas && !content.hasMetadata() ? KAFKAS : OWN;
  }

  public boolean isHalfDone() {
    return this == MOVING || this == BUILDING;
  }

  /** Replaces the directory's identity by this half-done stage, durably. */
  public void mark(Disk disk, Path directory) throws IOException {
    if (!isHalfDone()) {
      throw new IllegalStateException(this + " has no mark");
    }
    MetaProperties.replace(disk, directory, "%s=%s\nversion=999\n".formatted(PROPERTY, name()));
  }

  /** Makes a half-done directory {@link #TAKEN_OVER}, durably. */
  public static void complete(Disk disk, Path directory, DirectoryIdentity identity)
      throws IOException {
    new MetaProperties(
            identity.clusterId(),
            identity.nodeId(),
            Optional.of(identity.directoryId()),
            MetaProperties.JOURNALLED)
        .write(disk, directory);
  }
}
