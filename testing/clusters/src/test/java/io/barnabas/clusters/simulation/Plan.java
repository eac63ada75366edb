package io.barnabas.clusters.simulation;

import io.barnabas.world.simulated.seeds.SeededRandom;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a seed has: its features, their variants, its faults and the operator's actions. Each has a
 * name, and is drawn from the seed and that name alone. So one can be added or left out, and all
 * others stay.
 *
 * @param with the names that it has whatever the seed says
 * @param without the names that it lacks
 * @param shuffle chooses among other delays and orders of threads for the same plan
 */
public record Plan(long seed, SortedSet<String> with, SortedSet<String> without, int shuffle) {
  /** With this name, all that few seeds have is twice as likely: more meets in each. */
  private static final String DENSE = "dense";

  private static final int FEW_PERCENT = 25;

  public static Plan of(long seed) {
    return new Plan(seed, new TreeSet<>(), new TreeSet<>(), 0);
  }

  /** Takes {@code with=a,b}, {@code without=c} and {@code shuffle=1}, and ignores other options. */
  public static Plan of(long seed, List<String> options) {
    int shuffle = values(options, "shuffle").stream().mapToInt(Integer::parseInt).sum();
    return new Plan(seed, values(options, "with"), values(options, "without"), shuffle);
  }

  private static SortedSet<String> values(List<String> options, String name) {
    return options.stream()
        .filter(option -> option.startsWith(name + "="))
        .flatMap(option -> Arrays.stream(option.substring(name.length() + 1).split(",")))
        .filter(value -> !value.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public Plan without(String name) {
    SortedSet<String> more = new TreeSet<>(without);
    more.add(name);
    return new Plan(seed, with, more, shuffle);
  }

  public Plan shuffled(int other) {
    return new Plan(seed, with, without, other);
  }

  boolean has(String name, int percent) {
    int likelihood = with.contains(DENSE) && percent <= FEW_PERCENT ? 2 * percent : percent;
    return !without.contains(name)
        && (with.contains(name) || random(name).nextInt(100) < likelihood);
  }

  /** The random numbers of one name. Each call begins them anew. */
  SeededRandom random(String name) {
    return new SeededRandom(SeededRandom.mix(seed) + name.hashCode());
  }

  long worldSeed() {
    return seed + ((long) shuffle << 32);
  }

  /** The arguments of {@code ManySeeds} that replay it. */
  @Override
  public String toString() {
    return seed
        + " 1"
        + (with.isEmpty() ? "" : " 'with=%s'".formatted(String.join(",", with)))
        + (without.isEmpty() ? "" : " 'without=%s'".formatted(String.join(",", without)))
        + (shuffle == 0 ? "" : " shuffle=" + shuffle);
  }
}
