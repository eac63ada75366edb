package io.barnabas.clusters.simulation;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Asks a {@link Plan}, and keeps the names that it had. A failing seed may need fewer of them. */
public final class Choices {
  private final Plan plan;
  private final Set<String> drawn = new LinkedHashSet<>();
  private final Map<String, Predicate<Plan>> draws = new HashMap<>();

  Choices(Plan plan) {
    this.plan = plan;
  }

  /** Whether this seed has something that so many of a hundred seeds have. */
  public boolean has(String name, int percent) {
    return has(name, _ -> percent);
  }

  /** The same with a percentage that depends on what else the seed draws. */
  boolean has(String name, ToIntFunction<Plan> percent) {
    draws.put(name, any -> any.has(name, percent.applyAsInt(any)));
    boolean has = plan.has(name, percent.applyAsInt(plan));
    if (has && percent.applyAsInt(plan) < 100) {
      drawn.add(name);
    }
    return has;
  }

  /** At most one of these. Each is as likely as none. */
  public <T> Optional<T> oneOf(List<T> options, Function<T, String> name) {
    for (T option : options) {
      draws.put(name.apply(option), any -> choose(any, options, name).equals(Optional.of(option)));
    }
    Optional<T> chosen = choose(plan, options, name);
    chosen.map(name).ifPresent(drawn::add);
    return chosen;
  }

  private static <T> Optional<T> choose(Plan plan, List<T> options, Function<T, String> name) {
    int index = plan.random(name.apply(options.getFirst()) + " or not").nextInt(options.size() + 1);
    return options.stream()
        .filter(option -> plan.with().contains(name.apply(option)))
        .findFirst()
        .or(() -> options.stream().skip(index).findFirst())
        .filter(option -> !plan.without().contains(name.apply(option)));
  }

  List<String> drawn() {
    return List.copyOf(drawn);
  }

  /** For each name that was asked for, the test of whether another plan has it. */
  Map<String, Predicate<Plan>> draws() {
    return Map.copyOf(draws);
  }
}
