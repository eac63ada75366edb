package io.barnabas.world.simulated.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Loads all classes of the program and its tests anew, with planted bugs. One at a time is active.
 */
public final class MutatedClasses extends ClassLoader {
  private static final int NO_BUG = 0;

  private final List<Mutation> mutations;
  private final Map<String, byte[]> changedClasses;

  /**
   * Compiles the bugs of some rules. None of them is active at first.
   *
   * @throws IllegalStateException if a bug no longer fits the source, or its guard is gone
   */
  public MutatedClasses(List<SafetyRule> rules) {
    super(MutatedClasses.class.getClassLoader());
    mutations = rules.stream().map(SafetyRule::bug).toList();
    try {
      changedClasses = MutationCompiler.compile(rules);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (SafetyRule rule : rules) {
      try {
        method(rule.guard());
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(
            "There is no test %s. Update its name in the rule \"%s\"."
                .formatted(rule.guard(), rule.text()),
            e);
      }
    }
  }

  /**
   * Breaks a rule, and runs its guard until a seed fails with the rule's signs. Each seed that
   * fails also runs without the bug. A test that takes no seed runs once.
   *
   * @param count of the seeds from the first one on; those that do not suit the bug are left out
   * @return that failure; otherwise the first one with other signs, and empty if no seed fails
   * @throws IllegalStateException if the seed also fails without the bug
   */
  public Optional<String> failure(SafetyRule rule, long first, int count)
      throws ReflectiveOperationException {
    Method guard = method(rule.guard());
    int bug = 1 + mutations.indexOf(rule.bug());
    int seeds = guard.getParameterCount() == 0 ? 1 : count;
    int runs = 0;
    Optional<String> other = Optional.empty();
    for (long seed = first; seed < first + seeds; seed++) {
      if (rule.seeds().test(seed)) {
        runs++;
        Optional<Throwable> failure = run(guard, seed, rule.guard().argument(), bug);
        if (failure.isPresent()) {
          requirePassWithoutBug(guard, seed, rule.guard().argument());
          String text = "run %s, seed %s: %s".formatted(runs, seed, failure.get());
          if (Pattern.compile(rule.signs()).matcher(text).find()) {
            return Optional.of(text);
          }
          other = other.or(() -> Optional.of(text));
        }
      }
    }
    return other;
  }

  /** Calls a public static method that takes a string, in these classes and without a bug. */
  public Object call(Class<?> type, String method, String argument)
      throws ReflectiveOperationException {
    activate(NO_BUG);
    return loadClass(type.getName()).getMethod(method, String.class).invoke(null, argument);
  }

  private void activate(int bug) throws ReflectiveOperationException {
    loadClass(ActiveMutation.class.getName()).getField("number").setInt(null, bug);
  }

  private void requirePassWithoutBug(Method guard, long seed, String argument)
      throws ReflectiveOperationException {
    Optional<Throwable> failure = run(guard, seed, argument, NO_BUG);
    if (failure.isPresent()) {
      throw new IllegalStateException(
          "Seed %s also fails without the bug".formatted(seed), failure.get());
    }
  }

  private Method method(SafetyRule.Guard guard) throws ReflectiveOperationException {
    for (Method method : loadClass(guard.className()).getDeclaredMethods()) {
      List<Class<?>> parameters = List.of(method.getParameterTypes());
      if (method.getName().equals(guard.method())
          && Set.of(List.of(), List.of(long.class), List.of(long.class, String.class))
              .contains(parameters)) {
        method.setAccessible(true);
        return method;
      }
    }
    throw new NoSuchMethodException(guard.toString());
  }

  /** Returns what the guard throws while the bug with this number is active. */
  private Optional<Throwable> run(Method guard, long seed, String argument, int bug)
      throws ReflectiveOperationException {
    activate(bug);
    Object test =
        Modifier.isStatic(guard.getModifiers()) ? null : create(guard.getDeclaringClass());
    Object[] arguments = Arrays.copyOf(new Object[] {seed, argument}, guard.getParameterCount());
    try {
      guard.invoke(test, arguments);
      return Optional.empty();
    } catch (InvocationTargetException e) {
      return Optional.of(Objects.requireNonNull(e.getCause()));
    }
  }

  private static Object create(Class<?> test) throws ReflectiveOperationException {
    Constructor<?> constructor = test.getDeclaredConstructor();
    constructor.setAccessible(true);
    return constructor.newInstance();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(Mutation.ROOT_PACKAGE)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    byte[] changed = changedClasses.get(name);
    if (changed != null) {
      return defineClass(name, changed, 0, changed.length);
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = in.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
