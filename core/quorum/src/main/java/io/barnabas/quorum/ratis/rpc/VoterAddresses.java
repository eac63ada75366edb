package io.barnabas.quorum.ratis.rpc;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Tracks the voters' current addresses. The Raft log keeps the address that a voter had when it was
 * added, and cannot change without a majority, which voters at new addresses could never form. So
 * each node learns the addresses from the voters themselves, after each startup. Thread-safe.
 */
public final class VoterAddresses {
  private final RatisOptions options;

  /** The verified addresses that override those in the Raft log, by node id. */
  private final Map<Integer, QuorumMember> confirmed = new ConcurrentHashMap<>();

  /**
   * Newly reported addresses, by node id. Each takes effect once the voter no longer responds at
   * its current address.
   */
  private final Map<Integer, QuorumMember> reported = new ConcurrentHashMap<>();

  private final Set<Integer> checking = ConcurrentHashMap.newKeySet();

  public VoterAddresses(RatisOptions options) {
    this.options = options;
  }

  /**
   * Returns the given voter with its current address, which may differ from the one in the Raft
   * log.
   */
  public QuorumMember withCurrentAddress(QuorumMember logged) {
    QuorumMember now = confirmed.get(logged.nodeId());
    return now != null && PeerNames.isSameMember(now, logged) ? now : logged;
  }

  public List<QuorumMember> withCurrentAddress(List<QuorumMember> logged) {
    return logged.stream().map(this::withCurrentAddress).toList();
  }

  /**
   * Records the address that a voter gives as its own in a request, as a candidate for its new
   * address.
   */
  public void recordAddressFromRequest(QuorumMember sender, List<QuorumMember> voters) {
    if (PeerNames.isIn(voters, sender) || confirmed.containsKey(sender.nodeId())) {
      reported.put(sender.nodeId(), sender);
    }
  }

  /**
   * Records the addresses of the sender and of other voters from a controller's response. The
   * sender's address is trusted at once if the settings name it.
   */
  void recordAddressesFromResponse(Response response) {
    QuorumMember sender = response.self();
    boolean asInSettings =
        options.voters().stream()
            .anyMatch(named -> named.host().equals(sender.host()) && named.port() == sender.port());
    if (asInSettings) {
      confirmed.putIfAbsent(sender.nodeId(), sender);
    }
    reported.put(sender.nodeId(), sender);
    if (response.isSettled()) {
      // The settings need not name all voters.
      response.voters().stream()
          .filter(voter -> !confirmed.containsKey(voter.nodeId()))
          .forEach(voter -> reported.putIfAbsent(voter.nodeId(), voter));
    }
  }

  /**
   * Switches each voter that has reported a new address to that address, if it no longer responds
   * at its current one. A copy of a running voter's disk must not replace the original, because the
   * two could vote differently.
   *
   * @param greet sends a greeting to a member's address
   */
  public void confirmMovedVoters(
      List<QuorumMember> logged, Function<QuorumMember, CompletableFuture<Response>> greet) {
    for (QuorumMember present : withCurrentAddress(logged)) {
      int nodeId = present.nodeId();
      QuorumMember next = reported.get(nodeId);
      if (nodeId != options.nodeId()
          && next != null
          && PeerNames.isSameMember(next, present)
          && !next.equals(present)
          && checking.add(nodeId)) {
        var _ =
            greet
                .apply(present)
                .whenComplete((response, failure) -> {
                  if (failure != null || !response.self().equals(present)) {
                    QuorumLogger.LOG.info(
                        "Node {} has the new address {}:{}", nodeId, next.host(), next.port());
                    confirmed.put(nodeId, next);
                  }
                  reported.remove(nodeId, next);
                  checking.remove(nodeId);
                });
      }
    }
  }
}
