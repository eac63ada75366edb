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
 * Where the voters are now. The Raft log keeps the address that a voter had when it got its vote,
 * and cannot change without a majority, which voters at new addresses could never form. So each
 * node learns the addresses from the voters themselves, at each start. Thread-safe.
 */
public final class VoterAddresses {
  private final RatisOptions options;

  /** By node id: the addresses that count instead of those in the log. */
  private final Map<Integer, QuorumMember> confirmed = new ConcurrentHashMap<>();

  /** By node id: the addresses that count once the voter has left its present one. */
  private final Map<Integer, QuorumMember> reported = new ConcurrentHashMap<>();

  private final Set<Integer> checking = ConcurrentHashMap.newKeySet();

  public VoterAddresses(RatisOptions options) {
    this.options = options;
  }

  /** The same voter at its present address. */
  public QuorumMember of(QuorumMember logged) {
    QuorumMember now = confirmed.get(logged.nodeId());
    return now != null && PeerNames.same(now, logged) ? now : logged;
  }

  public List<QuorumMember> of(List<QuorumMember> logged) {
    return logged.stream().map(this::of).toList();
  }

  /** Takes the address that a node gives as its own in a request. */
  public void heardFrom(QuorumMember sender, List<QuorumMember> voters) {
    if (PeerNames.isIn(voters, sender) || confirmed.containsKey(sender.nodeId())) {
      reported.put(sender.nodeId(), sender);
    }
  }

  /** Takes the addresses in the response of a controller. */
  void heard(Response response) {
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
   * Confirms the new addresses of voters that do not respond at their present ones. A copy of a
   * running voter's disk must not take its place: the two could vote differently.
   *
   * @param greet sends a greeting to a member's address
   */
  public void check(
      List<QuorumMember> logged, Function<QuorumMember, CompletableFuture<Response>> greet) {
    for (QuorumMember present : of(logged)) {
      int nodeId = present.nodeId();
      QuorumMember next = reported.get(nodeId);
      if (nodeId != options.nodeId()
          && next != null
          && PeerNames.same(next, present)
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
