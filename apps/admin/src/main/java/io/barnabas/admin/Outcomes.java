package io.barnabas.admin;

/** The outcomes of one request about several resources, which may fail one by one. */
@FunctionalInterface
public interface Outcomes<T> {
  /** Waits for the outcome for one resource, and throws its failure. */
  T await(String name);
}
