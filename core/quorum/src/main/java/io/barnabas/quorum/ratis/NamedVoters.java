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

  /** Empty for bootstrap servers, which need not be the voters. */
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
   * Compares them, and warns once of the same difference.
   *
   * @param real the quorum's voters
   * @param invited the nodes that are to have a vote as soon as they have joined
   */
  void compare(List<Integer> real, List<Integer> invited) {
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

  /** Warns that this controller is no voter, once until it is one. */
  void lacksVote(int self) {
    if (!hasToldOfNoVote) {
      LOG.info(
          "This node has the controller role but is no voter, so it is a spare. To make it a voter"
              + " now, run 'barnabas cluster add-controller {}'",
          self);
    }
    hasToldOfNoVote = true;
  }
}
