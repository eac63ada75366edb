package io.barnabas.bench.meter;

import java.util.List;

/** Where the figures of one contender's turn go. */
@FunctionalInterface
public interface Figures {

  /** What must be done under the meter. */
  interface Load {
    /** Carries it out; returns the bytes of record values that went through. */
    long run() throws Exception;
  }

  /** Notes a value. */
  void add(String figure, double value);

  /**
   * Carries out a load and notes what it cost these processes together, and the whole machine. The
   * second figure includes the clients, and the kernel's writeback until the load ends.
   */
  default void metered(List<Long> pids, String figure, Load load) throws Exception {
    double before = ProcessUsage.cpuSeconds(pids);
    double machineBefore = ProcessUsage.machineCpuSeconds();
    double gigabytes = load.run() / 1e9;
    double machine = ProcessUsage.machineCpuSeconds() - machineBefore;
    double spent = ProcessUsage.cpuSeconds(pids) - before;
    add(figure + ": broker CPU s/GB", spent / gigabytes);
    add(figure + ": machine CPU s/GB", machine / gigabytes);
  }
}
