package io.barnabas.cli.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.topics.Topics;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.net.Client;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the topics of {@code start --create-topics} and applies the file of {@code start
 * --apply}. The node serves clients meanwhile, so a file that no longer fits its cluster never
 * takes a broker down. It only withholds the line that says that the node is ready.
 *
 * <p>A node applies each content of its file once. Otherwise any restart would undo what an
 * operator has changed since, or would never become ready after a change that cannot be undone.
 */
public final class StartupApplication {
  private static final Logger LOG = LoggerFactory.getLogger(StartupApplication.class);
  private static final long FIRST_PAUSE_MS = 250;
  private static final long LONGEST_PAUSE_MS = 10_000;

  /** The number of brokers from which on new topics get three replicas by default, and not one. */
  private static final int ENOUGH_BROKERS = 3;

  /** How long new topics wait for further brokers to start. */
  private static final long BROKERS_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final World world;
  private final OwnListener listener;
  private final Optional<Path> file;
  private final List<ListedTopic> topics;
  private final String clientId = ApplyCommand.uniqueClientId(Client.STARTUP_ID_PREFIX);

  private boolean hasAwaitedBrokers;

  private StartupApplication(
      World world, OwnListener listener, Optional<Path> file, List<ListedTopic> topics) {
    this.world = world;
    this.listener = listener;
    this.file = file;
    this.topics = topics;
  }

  /**
   * Finds the mistakes that need no cluster, before the node starts. As in the image whose format
   * it has, the list of topics never keeps a node from starting.
   *
   * @return empty if this node has nothing to do
   * @throws AdminException if the file has a mistake, or the node could not connect to apply it
   */
  public static Optional<StartupApplication> prepare(
      World world,
      NodeSettings settings,
      Optional<Path> file,
      String topicList,
      Optional<Path> clientConfig) {
    if (!settings.cluster().isBroker()) {
      LOG.info("This node is only a controller, so it leaves files and topic lists to brokers.");
      return Optional.empty();
    }
    file.ifPresent(DeclarationFile::read);
    List<ListedTopic> topics = ListedTopic.parseAll(topicList, it -> LOG.error("{}", it));
    try {
      OwnListener listener = OwnListener.choose(settings, clientConfig);
      return Optional.of(new StartupApplication(world, listener, file, topics));
    } catch (AdminException e) {
      if (file.isPresent()) {
        throw e;
      }
      LOG.error("The listed topics are not created. {}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Creates the listed topics, and then tries to apply the file until that succeeds. Each attempt
   * reads the file again, so that an operator can correct it.
   *
   * @param bound the node's addresses, in the order of its listeners
   * @return false if the node has begun to stop before that
   */
  public boolean run(List<InetSocketAddress> bound, BooleanSupplier isStopping) {
    ClientFactory cluster = listener.clients(bound);
    if (!topics.isEmpty()) {
      createTopics(cluster, isStopping);
    }
    String lastFailure = "";
    for (long pauseMs = FIRST_PAUSE_MS; !isStopping.getAsBoolean(); ) {
      try {
        return file.isEmpty() || apply(cluster, file.get(), isStopping);
      } catch (RuntimeException e) {
        // An exception that ended this thread would halt the node.
        String failure = ErrorMessages.of(e).replace('\n', ' ');
        if (!failure.equals(lastFailure)) {
          LOG.warn("The file is not applied yet, and the node keeps trying. {}", failure);
        }
        lastFailure = failure;
      }
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(pauseMs));
      pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
    }
    return false;
  }

  /** Returns false if the node has begun to stop first. */
  private boolean apply(ClientFactory cluster, Path path, BooleanSupplier isStopping) {
    MessageDigest digest = AppliedHash.newDigest();
    Declaration declaration = DeclarationFile.read(path, digest::update);
    String hash = HexFormat.of().formatHex(digest.digest());
    AppliedHash applied = new AppliedHash(world.disk(), listener.settings().metadataLogDir());
    if (applied.matches(hash)) {
      LOG.info(
          "{} has not changed since this node applied it, so it is not applied again. To compare"
              + " it with the cluster, run 'barnabas apply' with --dry-run.",
          path);
      return true;
    }
    try (Admin admin = cluster.admin(clientId);
        Reports reports = cluster.reports(clientId)) {
      if (declaration.topics().stream().anyMatch(it -> !it.isAbsent() && it.replicas().isEmpty())
          && !awaitBrokersForDefault(admin, isStopping)) {
        return false;
      }
      ApplyCommand.applyWithDefaults(admin, reports, declaration, line -> LOG.info("{}", line));
    }
    applied.store(hash);
    return true;
  }

  /**
   * Waits for the third broker of a cluster that is likely to get one. The first brokers of a new
   * cluster are ready before it, and a topic that they created would keep a single replica.
   *
   * @return false if the node has begun to stop first
   */
  private boolean awaitBrokersForDefault(Admin admin, BooleanSupplier isStopping) {
    NodeSettings settings = listener.settings();
    ClusterSettings own = settings.cluster();
    int controllers = Math.max(own.voters().size(), own.bootstrapServers().size());
    if (hasAwaitedBrokers
        || !own.hasQuorum()
        || (own.isController() && controllers < ENOUGH_BROKERS)
        || settings.values().ifGiven(NewTopicSettings.REPLICATION_FACTOR).isPresent()) {
      return true;
    }
    DescribeClusterOptions registered = new DescribeClusterOptions().includeFencedBrokers(true);
    long deadlineNanos = world.clock().nanoTime() + BROKERS_WAIT_NANOS;
    while (Blocking.await(admin.describeCluster(registered).nodes()).size() < ENOUGH_BROKERS) {
      if (isStopping.getAsBoolean()) {
        return false;
      } else if (world.clock().nanoTime() - deadlineNanos >= 0) {
        LOG.warn(
            "No third broker has started within a minute, so new topics get one replica by default."
                + " To avoid this wait, give each topic's replicas, or"
                + " default.replication.factor.");
        break;
      }
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(FIRST_PAUSE_MS));
    }
    hasAwaitedBrokers = true;
    return true;
  }

  private void createTopics(ClientFactory cluster, BooleanSupplier isStopping) {
    long deadlineNanos = world.clock().nanoTime() + BROKERS_WAIT_NANOS;
    try (Admin admin = cluster.admin(clientId)) {
      if (topics.stream().anyMatch(it -> it.replicas().isEmpty())
          && !awaitBrokersForDefault(admin, isStopping)) {
        return;
      }
      for (ListedTopic topic : topics) {
        while (!tryToCreate(admin, topic, world.clock().nanoTime() - deadlineNanos < 0)) {
          world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(FIRST_PAUSE_MS));
        }
      }
    } catch (RuntimeException e) {
      LOG.error("The listed topics are not created. {}", ErrorMessages.of(e));
    }
  }

  /** Returns false if the creation should be repeated, because more brokers may start. */
  private boolean tryToCreate(Admin admin, ListedTopic topic, boolean mayWait) {
    String name = topic.name();
    try {
      Topics.Created created =
          Topics.create(
                  admin, List.of(name), topic.partitions(), topic.replicas(), topic.settings())
              .await(name);
      LOG.info("{}", created.sentence());
    } catch (TopicExistsException _) {
      LOG.info("The topic {} exists, and stays as it is.", name);
    } catch (KafkaException e) {
      boolean mayPass =
          e instanceof InvalidReplicationFactorException || e instanceof RetriableException;
      if (mayPass && mayWait && listener.settings().cluster().hasQuorum()) {
        return false;
      }
      LOG.error("The topic {} is not created. {}", name, ErrorMessages.of(e));
    }
    return true;
  }
}
