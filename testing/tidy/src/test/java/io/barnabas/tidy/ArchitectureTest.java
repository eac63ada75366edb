package io.barnabas.tidy;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Who may use whom. */
class ArchitectureTest {
  private static final String HOUSE = "io.barnabas.";

  private static final String SIMULATED_WORLD = "world.simulated";

  private static final String SIMULATED_QUORUM = "quorum.simulated";

  /** Each room with the rooms it may use; nothing else in the house may be used. */
  private static final Map<String, Set<String>> ARROWS =
      Map.ofEntries(
          entry("world", Set.of()),
          entry(SIMULATED_WORLD, Set.of("world")),
          entry("log", Set.of("world")),
          entry("metadata", Set.of()),
          entry("quorum", Set.of("world")),
          entry(SIMULATED_QUORUM, Set.of("world", SIMULATED_WORLD, "quorum")),
          entry("replica", Set.of("world", "log", "metadata")),
          entry("coordinator", Set.of("world", "log", "metadata", "replica")),
          entry("net", Set.of("world")),
          entry("control", Set.of("world", "log", "metadata", "quorum", "net")),
          entry(
              "server",
              Set.of(
                  "world",
                  "log",
                  "metadata",
                  "quorum",
                  "replica",
                  "coordinator",
                  "net",
                  "control")),
          entry(
              "console",
              Set.of(
                  "world",
                  "log",
                  "metadata",
                  "quorum",
                  "replica",
                  "coordinator",
                  "net",
                  "control",
                  "server")),
          entry("cli", Set.of("world", "log", "metadata", "control", "server", "console")));

  /**
   * The rooms that have several packages, each of these with the others in its room that it may
   * use.
   */
  private static final Map<String, Set<String>> PACKAGE_ARROWS =
      Map.ofEntries(
          entry("log.inspect", Set.of()),
          entry("log.settings", Set.of()),
          entry("log.batch", Set.of("log.settings")),
          entry("log.disk", Set.of()),
          entry("log.segment", Set.of("log.batch", "log.disk")),
          entry("log.producer", Set.of("log.batch", "log.disk", "log.segment")),
          entry("log.journal", Set.of("log.settings", "log.disk", "log.segment")),
          entry("log.directory", Set.of("log.settings", "log.disk", "log.segment", "log.journal")),
          entry(
              "log.partition",
              Set.of(
                  "log.settings",
                  "log.batch",
                  "log.disk",
                  "log.segment",
                  "log.producer",
                  "log.directory",
                  "log.journal")),
          entry(
              "log.compaction",
              Set.of(
                  "log.settings",
                  "log.batch",
                  "log.disk",
                  "log.segment",
                  "log.producer",
                  "log.directory",
                  "log.partition")),
          entry(
              "log",
              Set.of(
                  "log.settings",
                  "log.batch",
                  "log.disk",
                  "log.segment",
                  "log.producer",
                  "log.directory",
                  "log.partition",
                  "log.compaction",
                  "log.journal")),
          entry("net", Set.of("net.tls", "net.sasl")),
          entry("net.tls", Set.of()),
          entry("net.sasl", Set.of()),
          entry("net.peers", Set.of("net.sasl")),
          entry("control", Set.of()),
          entry("control.membership", Set.of("control")),
          entry(
              "server",
              Set.of(
                  "server.api",
                  "server.audit",
                  "server.forwarding",
                  "server.quotas",
                  "server.replication",
                  "server.settings",
                  "server.telemetry")),
          entry(
              "server.api",
              Set.of(
                  "server.audit",
                  "server.forwarding",
                  "server.quotas",
                  "server.settings",
                  "server.telemetry",
                  "server.verification")),
          entry("server.audit", Set.of()),
          entry("server.forwarding", Set.of()),
          entry("server.replication", Set.of("server.settings")),
          entry("server.quotas", Set.of()),
          entry("server.settings", Set.of()),
          entry("server.telemetry", Set.of()),
          entry("console", Set.of("console.http", "console.metrics")),
          entry("console.http", Set.of()),
          entry("console.metrics", Set.of("console.http", "console.otlp")),
          entry("console.otlp", Set.of()),
          entry("console.jmx", Set.of("console.metrics")),
          entry("server.verification", Set.of()));

  /** The types of the room log that other rooms use; besides, cli uses all of log.inspect. */
  private static final Set<String> LOG_TYPES =
      Set.of(
          "log.DirectoryInUseException",
          "log.GoneDirectoryException",
          "log.LogDirectories",
          "log.LogDirectory",
          "log.LogMove",
          "log.LogView",
          "log.OfflineDirectoryException",
          "log.PartitionLog",
          "log.StrayFolders",
          "log.batch.CodecLibraries",
          "log.batch.Origin",
          "log.batch.RefusedRecordsException",
          "log.batch.Unpacked",
          "log.directory.DamageListener",
          "log.directory.DataDirectory",
          "log.directory.RestoredCopy",
          "log.directory.StoredPartition",
          "log.journal.JournalContent",
          "log.journal.JournalMark",
          "log.partition.AppendContext",
          "log.partition.Appended",
          "log.partition.OffsetAndTimestamp",
          "log.partition.OffsetWaiters",
          "log.partition.TransactionEnd",
          "log.producer.ActiveProducer",
          "log.producer.SilentTransaction",
          "log.producer.TransactionStart",
          "log.producer.VerificationGuard",
          "log.segment.AbortedTransaction",
          "log.segment.DamagedLogException",
          "log.segment.EpochEnd",
          "log.segment.LeaderEpoch",
          "log.segment.LogSlice",
          "log.settings.CleanerOptions",
          "log.settings.HeapLimits",
          "log.settings.JournalOptions",
          "log.settings.LogConfig",
          "log.settings.LogDirectoryOptions");

  private final JavaClasses classes = new ClassFileImporter().importPackages("io.barnabas");

  @Test
  void roomsUseOnlyTheRoomsBelowThem() {
    Set<String> violations = new TreeSet<>();
    for (JavaClass origin : classes) {
      for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
        String target = dependency.getTargetClass().getName();
        if (target.startsWith(HOUSE) && !mayUse(room(origin.getName()), room(target))) {
          violations.add(dependency.getDescription());
        }
      }
    }
    assertThat(violations).isEmpty();
  }

  @Test
  void packagesUseOnlyThePackagesBelowThem() {
    Set<String> violations = new TreeSet<>();
    for (JavaClass origin : classes) {
      Set<String> known = PACKAGE_ARROWS.get(packageInHouse(origin));
      if (known != null) {
        for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
          JavaClass target = dependency.getTargetClass();
          if (target.getName().startsWith(HOUSE)
              && room(target.getName()).equals(room(origin.getName()))
              && !packageInHouse(target).equals(packageInHouse(origin))
              && !known.contains(packageInHouse(target))) {
            violations.add(dependency.getDescription());
          }
        }
      }
    }
    assertThat(violations).isEmpty();
  }

  @Test
  void otherRoomsUseOnlyTheTypesOfTheLogThatAreMeantForThem() {
    Set<String> used = new TreeSet<>();
    for (JavaClass origin : classes) {
      for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
        String target = dependency.getTargetClass().getName();
        if (target.startsWith(HOUSE + "log.")
            && !target.startsWith(HOUSE + "log.inspect.")
            && !room(origin.getName()).equals("log")) {
          used.add(target.substring(HOUSE.length()).replaceFirst("\\$.*", ""));
        }
      }
    }
    assertThat(LOG_TYPES).containsAll(used);
  }

  @Test
  void everyPackageOfARoomWithArrowsHasSome() {
    Set<String> rooms = new TreeSet<>();
    PACKAGE_ARROWS.keySet().forEach(each -> rooms.add(room(HOUSE + each + ".")));
    assertThat(classes)
        .filteredOn(each -> rooms.contains(room(each.getName())))
        .isNotEmpty()
        .allSatisfy(each -> assertThat(PACKAGE_ARROWS).containsKey(packageInHouse(each)));
  }

  @Test
  void everyClassLivesInARoom() {
    assertThat(classes)
        .extracting(JavaClass::getName)
        .filteredOn(name -> !name.startsWith(HOUSE + "tidy."))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(ARROWS).containsKey(room(name)));
  }

  private static boolean mayUse(String from, String to) {
    return from.equals(to)
        || from.equals("tidy")
        || ARROWS.getOrDefault(from, Set.of()).contains(to);
  }

  private static String packageInHouse(JavaClass each) {
    String name = each.getPackageName();
    return name.startsWith(HOUSE) ? name.substring(HOUSE.length()) : "";
  }

  /** The part of the name after the house's. */
  private static String room(String className) {
    String inHouse = className.substring(HOUSE.length());
    for (String simulated : List.of(SIMULATED_WORLD, SIMULATED_QUORUM)) {
      if (inHouse.startsWith(simulated + ".")) {
        return simulated;
      }
    }
    int dot = inHouse.indexOf('.');
    return dot < 0 ? inHouse : inHouse.substring(0, dot);
  }
}
