package io.barnabas.quorum.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.ManualClock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;

class LeadershipCheckTest {
  private static <T> T fake(Class<T> type, InvocationHandler responses) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, responses));
  }

  private static LogAppender sender(String follower, AtomicBoolean runs, List<String> asked) {
    return fake(
        LogAppender.class,
        (self, method, arguments) ->
            switch (method.getName()) {
              case "getFollowerId" -> RaftPeerId.valueOf(follower);
              case "isRunning" -> runs.get();
              case "getCallId" -> 1L;
              case "triggerHeartbeat" -> asked.add(follower) ? null : "never";
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }

  /** It would keep the server of its leadership, and the log that this has in memory. */
  @Test
  void aSenderOfAFormerLeadershipIsForgotten() {
    RaftPeer self = RaftPeer.newBuilder().setId("1").build();
    List<RaftPeer> voters =
        List.of(
            self,
            RaftPeer.newBuilder().setId("2").build(),
            RaftPeer.newBuilder().setId("3").build());
    RaftConfiguration members =
        fake(
            RaftConfiguration.class,
            (each, method, arguments) ->
                method.getName().equals("getCurrentPeers") ? voters : List.of());
    RaftServer.Division division =
        fake(
            RaftServer.Division.class,
            (each, method, arguments) ->
                method.getName().equals("getRaftConf") ? members : self.getId());
    List<String> asked = new ArrayList<>();
    AtomicBoolean former = new AtomicBoolean(true);
    LeadershipCheck check = new LeadershipCheck(new ManualClock());
    check.registerSender(sender("2", former, asked));
    former.set(false);
    check.registerSender(sender("3", new AtomicBoolean(true), asked));
    var _ = check.confirmLeadership(division);
    assertThat(asked).containsExactly("3");
  }
}
