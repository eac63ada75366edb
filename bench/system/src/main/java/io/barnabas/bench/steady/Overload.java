package io.barnabas.bench.steady;

/** What takes the machine from the nodes, none of which fails. */
public enum Overload {
  LOOPS("30 busy loops", 30, 0),
  WRITERS("4 writers of 1.5 GB with fsync", 0, 4),
  BOTH("the loops and the writers", 30, 4);

  private final String title;
  private final int loops;
  private final int writers;

  Overload(String title, int loops, int writers) {
    this.title = title;
    this.loops = loops;
    this.writers = writers;
  }

  String title() {
    return title;
  }

  int loops() {
    return loops;
  }

  int writers() {
    return writers;
  }
}
