package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestQueuesTest {
  private final RequestQueues waiting = new RequestQueues();

  private record Asking(boolean isFromClusterNode) implements Command<String> {
    @Override
    public Decision<String> decide(ClusterImage image, long nowMs) {
      return new Decision<>(List.of(), "");
    }
  }

  private ControllerRequest<?> add(boolean member) {
    ControllerRequest<?> request = new ControllerRequest<>(new Asking(member), 0, 0);
    waiting.add(request);
    return request;
  }

  private List<ControllerRequest<?>> add(boolean member, int count) {
    List<ControllerRequest<?>> added = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      added.add(add(member));
    }
    return added;
  }

  @Test
  void membersGoBeforeClientsThatCameBefore() {
    List<ControllerRequest<?>> clients = add(false, 2);
    List<ControllerRequest<?>> members = add(true, 2);
    assertThat(waiting.peekNextBatch())
        .startsWith(members.toArray(ControllerRequest[]::new))
        .endsWith(clients.getLast());
  }

  @Test
  void notAllClientsAreDecidedAtOnce() {
    add(false, 3 * RequestQueues.MAX_CLIENT_REQUESTS_PER_BATCH);
    assertThat(waiting.peekNextBatch()).hasSize(RequestQueues.MAX_CLIENT_REQUESTS_PER_BATCH);
    add(true);
    assertThat(waiting.peekNextBatch()).hasSize(RequestQueues.MAX_CLIENT_REQUESTS_PER_BATCH + 1);
  }

  @Test
  void clientsGetEverySecondBatchWhileNodeRequestsKeepComing() {
    List<ControllerRequest<?>> clients = add(false, 3);
    add(true, 10);
    for (ControllerRequest<?> client : clients) {
      ControllerRequest<?> first = waiting.peekNextBatch().getFirst();
      assertThat(first.kind()).isEqualTo(ControllerRequest.Kind.MEMBER);
      waiting.remove(List.of(first));
      assertThat(waiting.peekNextBatch().getFirst()).isSameAs(client);
      waiting.remove(List.of(client));
    }
  }

  @Test
  void requestsThatArePutBackComeFirst() {
    add(false, 2);
    add(true, 2);
    List<ControllerRequest<?>> all = waiting.peekNextBatch();
    waiting.remove(all);
    assertThat(waiting.isEmpty()).isTrue();
    add(true);
    add(false);
    waiting.putBack(all);
    List<ControllerRequest<?>> again = waiting.peekNextBatch();
    assertThat(again).hasSize(6).containsSubsequence(all);
    assertThat(again.subList(0, 2)).isEqualTo(all.subList(0, 2));
  }

  @Test
  void overdueRequestsAreRemoved() {
    ControllerRequest<?> late = new ControllerRequest<>(new Asking(false), 0, 5);
    waiting.add(late);
    ControllerRequest<?> other = new ControllerRequest<>(new Asking(true), 0, 7);
    waiting.add(other);
    assertThat(waiting.removeMatching(request -> request.isOverdue(6))).containsExactly(late);
    assertThat(waiting.peekNextBatch()).containsExactly(other);
  }
}
