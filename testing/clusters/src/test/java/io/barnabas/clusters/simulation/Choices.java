package io.barnabas.clusters.simulation;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Asks a {@link Plan}, and keeps the names that it had. A failing seed may need fewer of them. */
public final class Choices {
  private final Plan plan;
  private final Set<String> drawn = new LinkedHashSet<>();

  Choices(Plan plan) {
    this.plan = plan;
  }

  /** Whether this seed has something that so many of a hundred seeds have. */
  public boolean has(String name, int percent) {
    boolean has = plan.has(name, percent);
    if (has && percent < 100) {
      drawn.add(name);
    }
    return has;
  }

  /** At most one of these. Each is as likely as none. */
  public <T> Optional<T> oneOf(List<T> options, Function<T, String> name) {
    int index = plan.random(name.apply(options.getFirst()) + " or not").nextInt(options.size() + 1);
    Optional<T> chosen =
        options.stream()
            .filter(option -> plan.with().contains(name.apply(option)))
            .findFirst()
            .or(() -> options.stream().skip(index).findFirst())
            .filter(option -> !plan.without().contains(name.apply(option)));
    chosen.map(name).ifPresent(drawn::add);
    return chosen;
  }

  List<String> drawn() {
    return List.copyOf(drawn);
  }
}
