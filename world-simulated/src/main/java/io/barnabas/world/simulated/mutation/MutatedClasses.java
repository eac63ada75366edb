package io.barnabas.world.simulated.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;

/**
 * Loads all classes of the program and its tests anew, with planted bugs. One bug at a time is
 * active.
 */
public final class MutatedClasses extends ClassLoader {
  private static final String HOUSE = "io.barnabas.";

  private final List<Mutation> mutations;

  /** With the bugs of some rules, none of them active at first. */
  public MutatedClasses(List<SafetyRule> rules) {
    super(MutatedClasses.class.getClassLoader());
    mutations = rules.stream().map(SafetyRule::bug).toList();
  }

  /**
   * Breaks a rule, and runs its simulation until a seed fails.
   *
   * @param count of the seeds from the first one on; those that do not suit the bug are left out,
   *     and those below the rule's likely one come last
   * @return the simulation's failure; empty if it does not find the bug
   * @throws IllegalStateException if the program no longer has the code that the bug changes
   */
  public Optional<String> failure(SafetyRule rule, long first, int count)
      throws ReflectiveOperationException {
    // Loaded at once, because a simulation would report a missing class as an ordinary failure.
    loadClass(rule.bug().className());
    loadClass(ActiveMutation.class.getName())
        .getField("number")
        .setInt(null, 1 + mutations.indexOf(rule.bug()));
    Method run = loadClass(rule.simulation().getName()).getDeclaredMethod("run", long.class);
    run.setAccessible(true);
    int runs = 0;
    long likely = Math.max(0, rule.likelySeed() - first) % count;
    for (int i = 0; i < count; i++) {
      long seed = first + (likely + i) % count;
      if (rule.seeds().test(seed)) {
        runs++;
        try {
          run.invoke(null, seed);
        } catch (InvocationTargetException e) {
          return Optional.of("run %s, seed %s: %s".formatted(runs, seed, e.getCause()));
        }
      }
    }
    return Optional.empty();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(HOUSE)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = in.readAllBytes();
      for (int i = 0; i < mutations.size(); i++) {
        if (mutations.get(i).className().equals(name)) {
          bytes = mutations.get(i).change().apply(bytes, i + 1);
        }
      }
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
