package io.barnabas.tidy;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.barnabas.tidy.Compiled.CLASSES;
import static io.barnabas.tidy.Compiled.packageOf;
import static io.barnabas.tidy.Compiled.topLevelName;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which module, package and class may use which. */
class ArchitectureTest {
  private static final String SIMULATED_WORLD = "world.simulated";
  private static final String SIMULATED_QUORUM = "quorum.simulated";

  private static final Set<String> CORE =
      Set.of(
          "world",
          "log",
          "metadata",
          "quorum",
          "replica",
          "coordinator",
          "net",
          "control",
          "reports",
          "formats");

  /** A feature uses the core, settings and api, but no other feature. */
  private static final Set<String> BELOW_FEATURES = union(CORE, Set.of("settings", "api"));

  private static final Set<String> FEATURES =
      Set.of(
          "records",
          "cluster",
          "groups",
          "transactions",
          "security",
          "plugins",
          "diagnostics",
          "balancer",
          "queues",
          "mirror",
          "schemas",
          "tiering");

  /** Each module that is not a feature, and the one exception, with the modules that it may use. */
  private static final Map<String, Set<String>> MODULES =
      Map.ofEntries(
          entry("world", Set.of()),
          entry(SIMULATED_WORLD, Set.of("world")),
          entry("log", Set.of("world", "reports")),
          entry("metadata", Set.of("reports")),
          entry("quorum", Set.of("world")),
          entry(SIMULATED_QUORUM, Set.of("world", SIMULATED_WORLD, "quorum")),
          entry("replica", Set.of("world", "log", "metadata")),
          entry("coordinator", Set.of("world", "log", "metadata", "replica")),
          entry("net", Set.of("world", "reports")),
          entry("control", Set.of("world", "log", "metadata", "quorum", "net", "reports")),
          entry("reports", Set.of()),
          entry("formats", Set.of("world")),
          entry("settings", CORE),
          entry("api", union(CORE, Set.of("settings"))),
          // The group machine stores share groups in __consumer_offsets.
          entry("queues", union(BELOW_FEATURES, Set.of("groups"))),
          entry("server", union(BELOW_FEATURES, FEATURES)),
          entry(
              "admin",
              Set.of(
                  "world",
                  "log",
                  "metadata",
                  "reports",
                  "formats",
                  "net",
                  "balancer",
                  "mirror",
                  "security")),
          entry(
              "console",
              union(
                  BELOW_FEATURES,
                  Set.of("server", "admin", "cluster", "groups", "security", "balancer"))),
          entry("takeover", Set.of("world", "log", "metadata", "reports", "control", "settings")),
          entry(
              "cli",
              Set.of(
                  "world",
                  "log",
                  "metadata",
                  "net",
                  "control",
                  "reports",
                  "formats",
                  "settings",
                  "api",
                  "cluster",
                  "balancer",
                  "mirror",
                  "security",
                  "plugins",
                  "server",
                  "admin",
                  "takeover",
                  "console")));

  /** Packages with the other packages of their module that they may use. */
  private static final Map<String, Set<String>> PACKAGES =
      Map.ofEntries(
          entry("log.inspect", Set.of("log.disk", "log.segment", "log.recovery")),
          entry("log.settings", Set.of()),
          entry("log.batch", Set.of("log.settings")),
          entry("log.disk", Set.of()),
          entry("log.segment", Set.of("log.settings", "log.batch", "log.disk")),
          entry("log.producer", Set.of("log.batch", "log.disk", "log.segment")),
          entry("log.recovery", Set.of("log.batch", "log.disk", "log.segment")),
          entry("log.journal", Set.of("log.settings", "log.disk", "log.segment", "log.recovery")),
          entry(
              "log.directory",
              Set.of(
                  "log.settings",
                  "log.batch",
                  "log.disk",
                  "log.segment",
                  "log.recovery",
                  "log.journal")),
          entry(
              "log.partition",
              Set.of(
                  "log.settings",
                  "log.batch",
                  "log.disk",
                  "log.segment",
                  "log.producer",
                  "log.recovery",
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
                  "log.recovery",
                  "log.settings",
                  "log.batch",
                  "log.disk",
                  "log.segment",
                  "log.producer",
                  "log.directory",
                  "log.partition",
                  "log.compaction",
                  "log.tiered",
                  "log.journal")),
          entry(
              "log.tiered",
              Set.of("log.settings", "log.batch", "log.segment", "log.producer", "log.partition")),
          entry(
              "console",
              Set.of("console.access", "console.endpoint", "console.metrics", "console.web")),
          entry("console.access", Set.of("console.endpoint")),
          entry("console.api", Set.of("console.endpoint")),
          entry("console.endpoint", Set.of()),
          entry("console.jmx", Set.of("console.metrics")),
          entry("console.metrics", Set.of("console.otlp")),
          entry("console.otlp", Set.of()),
          entry("console.web", Set.of("console.access", "console.api", "console.endpoint")),
          entry("control", Set.of("control.identity")),
          entry("control.identity", Set.of()),
          entry("control.membership", Set.of("control")),
          entry("net", Set.of()),
          entry("net.clients", Set.of("net")),
          entry("net.http", Set.of("net.tls")),
          entry("net.memory", Set.of("net")),
          entry("net.peers", Set.of("net.memory", "net.sasl")),
          entry("net.sasl", Set.of("net")),
          entry("net.server", Set.of("net", "net.clients", "net.memory", "net.sasl", "net.tls")),
          entry("net.tls", Set.of("net")));

  /**
   * The types of log that other modules use; cli also uses all of log.inspect, and takeover writes
   * a directory with its parts.
   */
  private static final Set<String> LOG_TYPES =
      Set.of(
          "log.DirectoryInUseException",
          "log.LogDirectories",
          "log.LogDirectory",
          "log.LogMove",
          "log.LogView",
          "log.MissingDirectoryException",
          "log.OfflineDirectoryException",
          "log.PartitionLog",
          "log.StrayFolders",
          "log.batch.BatchCursor",
          "log.batch.BatchFormat",
          "log.batch.CodecLibraries",
          "log.batch.Decompression",
          "log.batch.LegacyBatches",
          "log.batch.MirroredBatches",
          "log.batch.Origin",
          "log.batch.RecordCheck",
          "log.batch.RefusedRecordsException",
          "log.directory.DamagedFolders",
          "log.directory.DataDirectory",
          "log.directory.DirectoryStamp",
          "log.directory.KafkaFiles",
          "log.directory.MountPoints",
          "log.directory.RestoredCopy",
          "log.directory.SeenMetadata",
          "log.directory.StoredPartition",
          "log.directory.StrayCount",
          "log.journal.JournalContent",
          "log.journal.JournalMarker",
          "log.partition.AppendContext",
          "log.recovery.BatchSource",
          "log.recovery.LogRepair",
          "log.recovery.OffsetRange",
          "log.recovery.Opening",
          "log.recovery.ReadableBatches",
          "log.recovery.Reliance",
          "log.recovery.ReplicaLog",
          "log.partition.Appended",
          "log.partition.OffsetAndTimestamp",
          "log.partition.OffsetWaiters",
          "log.partition.RetentionLimits",
          "log.partition.TransactionEnd",
          "log.producer.ActiveProducer",
          "log.producer.IdleTransaction",
          "log.producer.TransactionStart",
          "log.producer.VerificationGuard",
          "log.segment.AbortedTransaction",
          "log.segment.CorruptLogException",
          "log.segment.EpochEnd",
          "log.segment.LeaderEpoch",
          "log.segment.LogCondition",
          "log.segment.LogSlice",
          "log.settings.CleanerOptions",
          "log.settings.HeapLimits",
          "log.settings.JournalOptions",
          "log.settings.LocalRetention",
          "log.settings.LogConfig",
          "log.settings.LogDeclarations",
          "log.settings.LogDirectoryOptions",
          "log.tiered.LogUploads",
          "log.tiered.Upload",
          "log.tiered.UploadBacklog");

  @Test
  void everyClassBelongsToAKnownModule() {
    assertThat(CLASSES.stream().map(ArchitectureTest::moduleOf).collect(Collectors.toSet()))
        .isEqualTo(union(MODULES.keySet(), FEATURES));
  }

  @Test
  void modulesUseOnlyTheModulesBelowThem() {
    assertThat(
            uses((from, to) ->
                !moduleOf(from).equals(moduleOf(to))
                    && !MODULES
                        .getOrDefault(moduleOf(from), BELOW_FEATURES)
                        .contains(moduleOf(to))))
        .isEmpty();
  }

  @Test
  void packagesFormNoCycle() {
    slices().matching("io.barnabas.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void listedPackagesUseOnlyThePackagesBelowThem() {
    assertThat(CLASSES)
        .filteredOn(each -> PACKAGES.containsKey(moduleOf(each)))
        .allSatisfy(each -> assertThat(PACKAGES).containsKey(packageOf(each)));
    assertThat(
            uses((from, to) ->
                PACKAGES.containsKey(packageOf(from))
                    && moduleOf(from).equals(moduleOf(to))
                    && !packageOf(from).equals(packageOf(to))
                    && !PACKAGES.getOrDefault(packageOf(from), Set.of()).contains(packageOf(to))))
        .isEmpty();
  }

  @Test
  void otherModulesUseOnlyTheTypesOfTheLogThatAreMeantForThem() {
    assertThat(
            uses((from, to) ->
                moduleOf(to).equals("log")
                    && !Set.of("log", "takeover").contains(moduleOf(from))
                    && !packageOf(to).equals("log.inspect")
                    && !LOG_TYPES.contains(topLevelName(to))))
        .isEmpty();
  }

  @Test
  void onePackageKnowsAboutTaggedFields() {
    assertThat(CLASSES.stream().filter(ArchitectureTest::usesRawTags).map(Compiled::packageOf))
        .containsOnly("reports.tags");
  }

  /** A lost directory stands for a corrupt replica in stored records, and in Kafka's request. */
  @Test
  void onlyCodecsKnowTheSpecialValuesOfRecovery() throws IOException {
    assertThat(
            CLASSES.stream()
                .filter(each ->
                    each.getFieldAccessesFromSelf().stream()
                        .anyMatch(access -> access.getName().equals("ONE_UUID")))
                .map(Compiled::topLevelName))
        .containsOnly("metadata.LegacyRecoveryCodec", "control.DirectoryAssignments");
    // The compiler inlines this constant. Only an election adds it, and only the codec infers from
    // it that an election was unclean. The registry reads that from its field, and uses the
    // constant
    // only for the size of its gap in the IDs.
    List<String> knowingTheSkip = new ArrayList<>();
    for (Path file : Sources.javaFiles()) {
      if (Sources.name(file).contains("/src/main/")
          && Files.readString(file).contains("PartitionImage.SKIPPED_EPOCHS")) {
        knowingTheSkip.add(file.getFileName().toString());
      }
    }
    assertThat(knowingTheSkip)
        .containsOnly("LegacyRecoveryCodec.java", "PartitionChange.java", "WriteGuard.java");
  }

  private static boolean usesRawTags(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
            .anyMatch(use -> use.getTargetClass().getSimpleName().equals("RawTaggedField"))
        || type.getAccessesFromSelf().stream()
            .anyMatch(access -> access.getName().equals("unknownTaggedFields"));
  }

  @Test
  void noClassAccessesTheMutableFieldsOfAnother() {
    List<JavaFieldAccess> mutable =
        CLASSES.stream()
            .flatMap(each -> each.getFieldAccessesFromSelf().stream())
            .filter(access -> Compiled.isOurs(access.getTargetOwner()) && isMutable(access))
            .toList();
    assertThat(mutable).isNotEmpty();
    assertThat(
            mutable.stream().filter(access -> !isOwn(access)).map(JavaFieldAccess::getDescription))
        .isEmpty();
  }

  private static boolean isMutable(JavaFieldAccess access) {
    return access
        .getTarget()
        .resolveMember()
        .filter(field -> !field.getModifiers().contains(JavaModifier.FINAL))
        .isPresent();
  }

  /** Classes in one file share their fields. A subclass does not share those of its superclass. */
  private static boolean isOwn(JavaFieldAccess access) {
    JavaClass owner = access.getTarget().resolveMember().orElseThrow().getOwner();
    return Compiled.isOurs(owner)
        && topLevelName(owner).equals(topLevelName(access.getOriginOwner()));
  }

  /** Describes the uses between our classes that match a condition. */
  private static List<String> uses(BiPredicate<JavaClass, JavaClass> condition) {
    return CLASSES.stream()
        .flatMap(each -> each.getDirectDependenciesFromSelf().stream())
        .filter(use -> Compiled.isOurs(use.getTargetClass()))
        .filter(use -> condition.test(use.getOriginClass(), use.getTargetClass()))
        .map(Dependency::getDescription)
        .sorted()
        .toList();
  }

  private static String moduleOf(JavaClass type) {
    String name = packageOf(type) + ".";
    return Stream.of(SIMULATED_WORLD, SIMULATED_QUORUM)
        .filter(simulated -> name.startsWith(simulated + "."))
        .findFirst()
        .orElse(name.substring(0, name.indexOf('.')));
  }

  private static Set<String> union(Set<String> some, Set<String> more) {
    return Stream.concat(some.stream(), more.stream()).collect(Collectors.toUnmodifiableSet());
  }
}
