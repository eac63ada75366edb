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

  private record Asking(boolean isMembers) implements Command<String> {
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
    assertThat(waiting.next())
        .startsWith(members.toArray(ControllerRequest[]::new))
        .endsWith(clients.getLast());
  }

  @Test
  void notAllClientsAreDecidedAtOnce() {
    add(false, 3 * RequestQueues.MOST_CLIENTS_AT_ONCE);
    assertThat(waiting.next()).hasSize(RequestQueues.MOST_CLIENTS_AT_ONCE);
    add(true);
    assertThat(waiting.next()).hasSize(RequestQueues.MOST_CLIENTS_AT_ONCE + 1);
  }

  @Test
  void membersThatNeverEndLetAClientThroughEachSecondTime() {
    List<ControllerRequest<?>> clients = add(false, 3);
    add(true, 10);
    for (ControllerRequest<?> client : clients) {
      ControllerRequest<?> first = waiting.next().getFirst();
      assertThat(first.kind()).isEqualTo(ControllerRequest.Kind.MEMBER);
      waiting.remove(List.of(first));
      assertThat(waiting.next().getFirst()).isSameAs(client);
      waiting.remove(List.of(client));
    }
  }

  @Test
  void thoseThatArePutBackAreTheFirstAgain() {
    add(false, 2);
    add(true, 2);
    List<ControllerRequest<?>> all = waiting.next();
    waiting.remove(all);
    assertThat(waiting.isEmpty()).isTrue();
    add(true);
    add(false);
    waiting.putBack(all);
    List<ControllerRequest<?>> again = waiting.next();
    assertThat(again).hasSize(6).containsSubsequence(all);
    assertThat(again.subList(0, 2)).isEqualTo(all.subList(0, 2));
  }

  @Test
  void thoseWhoseTimeIsUpAreTaken() {
    ControllerRequest<?> late = new ControllerRequest<>(new Asking(false), 0, 5);
    waiting.add(late);
    ControllerRequest<?> other = new ControllerRequest<>(new Asking(true), 0, 7);
    waiting.add(other);
    assertThat(waiting.take(request -> request.isOverdue(6))).containsExactly(late);
    assertThat(waiting.next()).containsExactly(other);
  }
}
