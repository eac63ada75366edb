package io.barnabas.admin;

/** The outcomes of one request about several resources, which may fail one by one. */
@FunctionalInterface
public interface Outcomes<T> {
  /**
   * Waits for the result for the named resource and returns it, or throws that resource's failure.
   */
  T await(String name);
}
