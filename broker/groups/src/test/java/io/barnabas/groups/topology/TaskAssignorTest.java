package io.barnabas.groups.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.topology.Task.Role;
import io.barnabas.groups.topology.TaskAssignor.Member;
import io.barnabas.groups.topology.TopicPlan.Tasks;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TaskAssignorTest {
  private static final Seeds SEEDS = Seeds.atLeast(300);

  /** A member's id begins with the letter of its process. */
  private static Map<String, SortedSet<Task>> assign(
      List<String> ids, Map<String, SortedSet<Task>> before, List<Tasks> work, int standbys) {
    List<Member> members =
        ids.stream()
            .map(id -> new Member(id, id.substring(0, 1), before.getOrDefault(id, new TreeSet<>())))
            .toList();
    return TaskAssignor.assign(members, work, standbys);
  }

  private static List<Task> in(Role role, Set<Task> tasks) {
    return tasks.stream().filter(task -> task.role() == role).toList();
  }

  @Test
  void sharesAreWholeEvenAndStayAsTheyAre() {
    for (long seed : SEEDS) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Tasks> work = new ArrayList<>();
      for (int i = random.nextInt(4); i >= 0; i--) {
        work.add(new Tasks("s" + i, 1 + random.nextInt(9), random.nextBoolean()));
      }
      int standbys = random.nextInt(3);
      Map<String, SortedSet<Task>> shares = Map.of();
      for (int round = 0; round < 5; round++) {
        SortedSet<String> ids = new TreeSet<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
          ids.add("abcd".charAt(random.nextInt(4)) + "" + random.nextInt(3));
        }
        shares = assign(List.copyOf(ids), shares, work, standbys);
        check(shares, work, standbys, "seed " + seed);
        Map<String, SortedSet<Task>> again = assign(List.copyOf(ids), shares, work, standbys);
        shares.forEach((id, tasks) ->
            assertThat(in(Role.ACTIVE, again.getOrDefault(id, new TreeSet<>())))
                .isEqualTo(in(Role.ACTIVE, tasks)));
      }
    }
  }

  private static void check(
      Map<String, SortedSet<Task>> shares, List<Tasks> work, int standbys, String seed) {
    IntSummaryStatistics active =
        shares.values().stream().mapToInt(all -> in(Role.ACTIVE, all).size()).summaryStatistics();
    assertThat(active.getMax() - active.getMin()).as(seed).isLessThanOrEqualTo(1);
    Map<Task, List<Character>> holders = new HashMap<>();
    shares.forEach((id, tasks) ->
        tasks.forEach(it -> holders.computeIfAbsent(it, _ -> new ArrayList<>()).add(id.charAt(0))));
    int processes = (int) shares.keySet().stream().map(id -> id.charAt(0)).distinct().count();
    for (Tasks each : work) {
      for (int partition = 0; partition < each.count(); partition++) {
        Task task = new Task(Role.ACTIVE, each.subtopology(), partition);
        List<Character> all = new ArrayList<>(holders.getOrDefault(task, List.of()));
        assertThat(all).as(seed).hasSize(1);
        all.addAll(holders.getOrDefault(task.withRole(Role.STANDBY), List.of()));
        assertThat(all)
            .as(seed)
            .doesNotHaveDuplicates()
            .hasSize(each.isStateful() ? Math.min(1 + standbys, processes) : 1);
      }
    }
  }

  @Test
  void aNewcomerTakesOnlyItsOwnPartOfEachSubtopology() {
    List<Tasks> work = List.of(new Tasks("0", 4, false), new Tasks("1", 4, true));
    Map<String, SortedSet<Task>> shares =
        assign(List.of("a0", "b0"), assign(List.of("a0"), Map.of(), work, 0), work, 0);
    assertThat(shares.values())
        .allSatisfy(tasks ->
            assertThat(tasks).extracting(Task::subtopology).containsExactly("0", "0", "1", "1"));
  }

  @Test
  void theTasksOfALostMemberGoToTheirCopies() {
    List<Tasks> work = List.of(new Tasks("0", 4, true));
    Map<String, SortedSet<Task>> before =
        assign(List.of("a0", "b0", "c0", "d0"), Map.of(), work, 1);
    assign(List.of("b0", "c0", "d0"), before, work, 1)
        .forEach((id, tasks) ->
            assertThat(before.get(id))
                .extracting(task -> task.withRole(Role.ACTIVE))
                .containsAll(in(Role.ACTIVE, tasks)));
  }

  @Test
  void fewTasksAreSpreadOverTheProcesses() {
    Map<String, SortedSet<Task>> shares =
        assign(List.of("a0", "a1", "b0", "b1"), Map.of(), List.of(new Tasks("0", 2, false)), 0);
    assertThat(shares.get("a0")).hasSize(1);
    assertThat(shares.get("b0")).hasSize(1);
  }
}
