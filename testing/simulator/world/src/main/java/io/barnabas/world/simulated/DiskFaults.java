package io.barnabas.world.simulated;

import io.barnabas.world.DiskFile.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The faults that a test has set for a disk. */
final class DiskFaults {
  private record Fault(DiskOperation operation, Predicate<Path> paths, boolean isFull) {}

  private final List<Fault> once = new ArrayList<>();
  private final List<Fault> always = new ArrayList<>();

  void failNext(DiskOperation operation, Predicate<Path> paths) {
    once.add(new Fault(operation, paths, false));
  }

  void failAlways(DiskOperation operation, Predicate<Path> paths) {
    always.add(new Fault(operation, paths, false));
  }

  void refuseNext(DiskOperation operation, Predicate<Path> paths) {
    once.add(new Fault(operation, paths, true));
  }

  void refuseAlways(DiskOperation operation, Predicate<Path> paths) {
    always.add(new Fault(operation, paths, true));
  }

  static DiskFullException noSpace() {
    return new DiskFullException("No space left on device");
  }

  void heal() {
    once.clear();
    always.clear();
  }

  void check(DiskOperation operation, Path path) throws IOException {
    Optional<Fault> next = first(once, operation, path);
    next.ifPresent(once::remove);
    Optional<Fault> fault = next.or(() -> first(always, operation, path));
    if (fault.isPresent()) {
      throw fault.get().isFull
          ? noSpace()
          : new IOException("Input/output error (" + operation + " " + path + ")");
    }
  }

  private static Optional<Fault> first(List<Fault> faults, DiskOperation operation, Path path) {
    for (Fault fault : faults) {
      if (fault.operation == operation && fault.paths.test(path)) {
        return Optional.of(fault);
      }
    }
    return Optional.empty();
  }
}
