package io.barnabas.cli.explain;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.client.ClientExplainer;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.admin.explain.group.GroupExplainer;
import io.barnabas.admin.explain.topic.TopicExplainer;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = {
      "Diagnose problems: what is wrong, since when, why, and what to do.",
      "The exit code is 0 if all is well, 3 if a problem is found, 4 if too much is unknown to"
          + " tell, and 1 if the command fails."
    },
    subcommands = {
      ExplainCommand.OfCluster.class,
      ExplainCommand.OfNode.class,
      ExplainCommand.OfTopic.class,
      ExplainCommand.OfPartition.class,
      ExplainCommand.OfGroup.class,
      ExplainCommand.OfClient.class
    })
public final class ExplainCommand extends CommandGroup {
  private static final int UNHEALTHY = 3;
  private static final int CANNOT_TELL = 4;

  /**
   * The base of the {@code explain} subcommands. It prints the explanation of one cluster, node,
   * topic, partition, group or client, and turns the verdict into the exit code.
   */
  abstract static class Subject extends ClientCommand {
    private Verdict verdict = Verdict.CANNOT_TELL;

    abstract Explanation explain(ClientFactory cluster, Reports reports);

    /** The verdict that decides the exit code. */
    Verdict verdict(Explanation explanation) {
      return explanation.verdict();
    }

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      try (Reports reports = cluster.reports()) {
        Explanation explanation = explain(cluster, reports);
        verdict = verdict(explanation);
        out.show(
            explanation,
            () ->
                ExplanationText.lines(explanation, cluster::withConnectionOptions)
                    .forEach(out::line));
      }
    }

    @Override
    protected final int exitCode() {
      return switch (verdict) {
        case WELL -> 0;
        case NOT_WELL -> UNHEALTHY;
        case CANNOT_TELL -> CANNOT_TELL;
      };
    }
  }

  @Command(
      name = "cluster",
      description = "Explain the problems of all nodes, disks, partitions and groups.")
  static final class OfCluster extends Subject {
    @Option(
        names = "--ignore-clients",
        description =
            "Let the exit code depend only on the cluster's own health. Problems of clients, such"
                + " as a stuck group, are still shown.")
    private boolean ignoresClients;

    @Override
    Verdict verdict(Explanation explanation) {
      return ignoresClients ? explanation.ownVerdict() : explanation.verdict();
    }

    @Override
    Explanation explain(ClientFactory cluster, Reports reports) {
      try (NodeProbe probe = cluster.probeReachableNode();
          Admin admin = cluster.admin()) {
        return ClusterExplainer.cluster(probe, admin, reports);
      }
    }
  }

  @Command(
      name = "node",
      description =
          "Explain why a node is fenced, what fills its disks, and what causes its" + " load.")
  static final class OfNode extends Subject {
    @Parameters(paramLabel = "NODE", description = "The node.id of the node.")
    private int node;

    @Override
    Explanation explain(ClientFactory cluster, Reports reports) {
      try (NodeProbe probe = cluster.probeReachableNode()) {
        return ClusterExplainer.node(probe, reports, node);
      }
    }
  }

  @Command(
      name = "topic",
      description =
          "Explain why a topic's partitions are offline or under-replicated, why"
              + " leaders changed, and why old records have not been deleted.")
  static final class OfTopic extends Subject {
    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Override
    Explanation explain(ClientFactory cluster, Reports reports) {
      try (Admin admin = cluster.admin()) {
        return TopicExplainer.topic(admin, reports, topic);
      }
    }
  }

  @Command(
      name = "partition",
      description =
          "Explain why a partition is offline or under-replicated, why its leader"
              + " changed, and why old records have not been deleted.")
  static final class OfPartition extends Subject {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "N", description = "The number of the partition.")
    private int partition;

    @Override
    Explanation explain(ClientFactory cluster, Reports reports) {
      try (Admin admin = cluster.admin()) {
        return TopicExplainer.partition(admin, reports, topic, partition);
      }
    }
  }

  @Command(
      name = "group",
      description =
          "Explain why a group lags, rebalances, receives no records, or lost its" + " position.")
  static final class OfGroup extends Subject {
    @Parameters(paramLabel = "GROUP", description = "The group.")
    private String group = "";

    @Override
    Explanation explain(ClientFactory cluster, Reports reports) {
      try (Admin admin = cluster.admin();
          NodeClient client = cluster.nodeClient()) {
        return GroupExplainer.explain(admin, client, reports, group);
      }
    }
  }

  @Command(
      name = "client",
      description = "Explain why a client cannot connect, is refused, or is slow.")
  static final class OfClient extends Subject {
    @Parameters(paramLabel = "ID", description = "The client.id, or the client's IP address.")
    private String client = "";

    @Override
    Explanation explain(ClientFactory cluster, Reports reports) {
      try (Admin admin = cluster.admin()) {
        return ClientExplainer.explain(admin, reports, client);
      }
    }
  }
}
