package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.config.RatisOptions;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Warns if the settings name other voters than the quorum has. The settings only count when a
 * cluster is bootstrapped. For one thread.
 */
final class NamedVoters {
  private static final Logger LOG = QuorumLogger.LOG;

  /**
   * The sorted ids of the voters in the settings. Empty if the settings name bootstrap servers,
   * which need not be the voters.
   */
  private final List<Integer> named;

  private List<Integer> told = List.of();
  private boolean hasToldOfNoVote;

  NamedVoters(RatisOptions options) {
    named =
        options.hasBootstrapServers()
            ? List.of()
            : options.voters().stream().map(RatisOptions.Voter::nodeId).sorted().toList();
  }

  /**
   * Logs a warning, once for each difference, if the quorum's voters are not those in
   * controller.quorum.voters.
   *
   * @param real the quorum's voters
   * @param invited the nodes that become voters as soon as they have joined
   */
  void warnIfVotersDiffer(List<Integer> real, List<Integer> invited) {
    List<Integer> coming =
        Stream.concat(real.stream(), invited.stream()).distinct().sorted().toList();
    if (!named.isEmpty() && !coming.equals(named) && !real.equals(told)) {
      LOG.warn(
          "The quorum's voters are the nodes {}, but controller.quorum.voters names {}: correct"
              + " the setting, or change the voters with 'barnabas cluster add-controller' or"
              + " 'remove-controller'",
          real,
          named);
    }
    told = real;
    hasToldOfNoVote = false;
  }

  /**
   * Logs that this controller is not a voter. The line is not repeated until the node has been a
   * voter again.
   */
  void logNotVoterOnce(int self) {
    if (!hasToldOfNoVote) {
      LOG.info(
          "This node has the controller role but is no voter, so it is a spare. To make it a voter"
              + " now, run 'barnabas cluster add-controller {}'",
          self);
    }
    hasToldOfNoVote = true;
  }
}
