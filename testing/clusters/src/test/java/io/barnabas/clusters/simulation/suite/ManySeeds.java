package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.Outcome;
import io.barnabas.clusters.simulation.Outcome.Pair;
import io.barnabas.clusters.simulation.Plan;
import io.barnabas.clusters.simulation.invariants.Invariants;
import io.barnabas.world.simulated.mutation.MutatedClasses;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs many seeds in one process, on all processors and also after some have failed: {@code
 * ManySeeds FIRST COUNT [OPTION]...}. It tells the story of the first failure of each kind, and
 * ends with 1 if a seed failed or a pair never met.
 *
 * <ul>
 *   <li>{@code with=}, {@code without=}, {@code shuffle=}: change each {@link Plan}
 *   <li>{@code shrink}: shrinks each failure that it tells
 *   <li>{@code log}: prints the nodes' logs
 *   <li>{@code pairs}: prints the table of pairs
 *   <li>{@code bug=REGEX}: plants each bug whose rule matches, and counts the seeds until it is
 *       found. It runs only the seeds that draw what the rule's hints name, and does not change
 *       them. With {@code hints} it runs all seeds, and gives them the hints
 * </ul>
 */
@SuppressWarnings("SystemOut")
final class ManySeeds {
  private static final int BETWEEN_LINES = 100;

  /** Outcomes are told in the order of their seeds, so these wait for one that takes long. */
  private static final int MOST_AHEAD = 200;

  private static final int MOST_SEEDS_FOR_A_PAIR = 200;

  private ManySeeds() {}

  public static void main(String[] args) throws Exception {
    // Before the first logger is made. The nodes' lines would bury the stories.
    System.setProperty(
        "org.slf4j.simpleLogger.defaultLogLevel", List.of(args).contains("log") ? "info" : "off");
    System.exit(run(List.of(args)) ? 0 : 1);
  }

  private static boolean run(List<String> args)
      throws ReflectiveOperationException, InterruptedException, ExecutionException {
    long first = Long.parseLong(args.get(0));
    int count = Integer.parseInt(args.get(1));
    Optional<String> bug = args.stream().filter(it -> it.startsWith("bug=")).findFirst();
    return bug.isPresent()
        ? find(Pattern.compile(bug.get().substring("bug=".length())), first, count, args)
        : run(first, count, args);
  }

  private static boolean run(long first, int count, List<String> options)
      throws InterruptedException, ExecutionException {
    Totals totals = new Totals();
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            options.contains("log") ? 1 : Runtime.getRuntime().availableProcessors())) {
      Deque<Future<Outcome>> running = new ArrayDeque<>();
      for (int done = 0; done < count; done++) {
        while (running.size() < Math.min(MOST_AHEAD, count - done)) {
          Plan plan = Features.plan(first + done + running.size(), options);
          running.add(threads.submit(() -> Features.run(plan)));
        }
        tell(running.remove().get(), totals, options, count == 1);
        if ((done + 1) % BETWEEN_LINES == 0 || done + 1 == count) {
          tellProgress(done + 1, totals);
        }
      }
    }
    // The seeds for one pair can make another one overdue.
    Set<Pair> tried = new HashSet<>();
    while (!tried.containsAll(totals.overdue())) {
      totals.overdue().stream()
          .filter(tried::add)
          .forEachOrdered(pair -> bringTogether(pair, first, totals, options));
    }
    System.out.println(
        options.contains("pairs") ? totals.table() + totals.counts() : totals.counts());
    totals.failures().forEach((kind, seeds) -> System.out.println(kind + ": " + seeds));
    totals.neverMet().forEach(pair -> System.out.println("Never met: " + pair));
    return totals.failures().isEmpty() && totals.neverMet().isEmpty();
  }

  /** A rare pair can miss by chance, so seeds that have both of it run until it meets. */
  private static void bringTogether(Pair pair, long first, Totals totals, List<String> options) {
    String both = "with=" + pair.feature() + "," + pair.other();
    List<String> forced = Stream.concat(options.stream(), Stream.of(both)).toList();
    int tried = 0;
    while (tried < MOST_SEEDS_FOR_A_PAIR && !totals.hasMet(pair)) {
      tell(Features.run(Features.plan(first + tried++, forced)), totals, options, false);
    }
    System.out.println(tried + " more seeds " + both);
  }

  private static void tell(Outcome outcome, Totals totals, List<String> options, boolean isOnly) {
    if (totals.add(outcome)) {
      Outcome told = options.contains("shrink") ? Shrinker.shrink(outcome, Features::run) : outcome;
      System.out.println("FAILED " + told);
      if (isOnly) {
        told.failure().orElseThrow().cause().printStackTrace(System.out);
      }
    } else if (outcome.failure().isPresent()) {
      System.out.println("FAILED " + outcome.plan() + ": " + outcome.failure().get().kind());
    }
  }

  private static void tellProgress(int done, Totals totals) {
    System.out.println(
        "%s seeds, %s ms of processor time each, %s failed"
            .formatted(
                done,
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / done,
                totals.failures().values().stream().mapToInt(List::size).sum()));
  }

  private static boolean find(Pattern text, long first, int count, List<String> options)
      throws ReflectiveOperationException {
    List<SafetyRule> rules =
        SafetyRules.all().stream().filter(it -> text.matcher(it.text()).find()).toList();
    MutatedClasses classes = new MutatedClasses(rules);
    boolean areAllFound = !rules.isEmpty();
    for (SafetyRule rule : rules) {
      Optional<String> failure;
      try {
        failure = classes.failure(search(classes, rule, options), first, count);
      } catch (IllegalStateException e) {
        System.out.println(
            "FAILED %s: %s%n%s".formatted(rule.text(), e.getMessage(), e.getCause()));
        areAllFound = false;
        continue;
      }
      boolean isFound = failure.filter(Pattern.compile(rule.signs()).asPredicate()).isPresent();
      areAllFound &= isFound;
      System.out.println(
          "%s %s: %s"
              .formatted(
                  isFound ? "FOUND" : "MISSED",
                  rule.text(),
                  failure.flatMap(it -> it.lines().findFirst()).orElse("")));
    }
    return areAllFound;
  }

  /** The rule with the seeds and the plans that the options ask for. */
  private static SafetyRule search(MutatedClasses classes, SafetyRule rule, List<String> options)
      throws ReflectiveOperationException {
    if (!rule.guard().className().equals(Features.class.getName())) {
      return rule;
    }
    String hints = rule.guard().argument();
    boolean isHinted = options.contains("hints");
    LongPredicate seeds =
        isHinted ? _ -> true : (LongPredicate) classes.call(Features.class, "seedsLike", hints);
    String withoutInvariants = "without=" + Invariants.NAME;
    String kept = isHinted ? hints : hints.contains(withoutInvariants) ? withoutInvariants : "";
    SafetyRule.Guard guard = SimulatedBugs.guard(kept + ";" + String.join(";", options));
    return new SafetyRule(rule.text(), guard, seeds, rule.signs(), rule.bug());
  }
}
