package io.barnabas.control.identity;

import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The stage of a data directory's conversion from Apache Kafka to Barnabas, or back. While the
 * conversion is half done, {@code meta.properties} names the stage, and has a version that both
 * Kafka and Barnabas refuse.
 */
public enum TakeoverStage {
  /** The data directory has no meta.properties, or does not exist. */
  UNUSED,
  /** Kafka has formatted the data directory, and no takeover has begun. */
  KAFKAS,
  /**
   * Some of Kafka's files have been moved to {@link KafkaFiles#FOLDER}, and Barnabas has no files
   * in the data directory.
   */
  MOVING,
  /**
   * All of Kafka's files have been moved to {@link KafkaFiles#FOLDER}, and Barnabas's own files are
   * incomplete.
   */
  BUILDING,
  /** The data directory belongs to a Barnabas node, and Kafka's files are still kept in it. */
  TAKEN_OVER,
  /** The data directory belongs to a Barnabas node, and contains no files of Kafka. */
  OWN;

  /**
   * The name of the folder, beside the cluster metadata, that holds the initial metadata of the
   * first quorum after a takeover.
   */
  public static final String INITIAL_METADATA = "takeover";

  private static final String PROPERTY = "barnabas.takeover";

  /** Determines the takeover stage of a data directory without changing anything. */
  public static TakeoverStage of(Disk disk, Path directory) throws IOException {
    if (!DirectoryIdentity.existsIn(disk, directory)) {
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
    // The first Barnabas releases state no format either, but only Kafka's file begins with a date.
    DirectoryContent content = DirectoryContent.of(disk, directory);
    boolean isKafkas = content.isKafkas() || MetaProperties.hasDate(disk, directory);
    return isKafkas && !content.hasMetadata() ? KAFKAS : OWN;
  }

  public boolean isHalfDone() {
    return this == MOVING || this == BUILDING;
  }

  /**
   * Durably replaces the directory's meta.properties with a file that names this half-done stage.
   */
  public void mark(Disk disk, Path directory) throws IOException {
    if (!isHalfDone()) {
      throw new IllegalStateException(this + " has no mark");
    }
    MetaProperties.replace(disk, directory, "%s=%s\nversion=999\n".formatted(PROPERTY, name()));
  }

  /**
   * Completes a takeover by durably writing the directory's final meta.properties, which makes its
   * stage {@link #TAKEN_OVER}.
   */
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
