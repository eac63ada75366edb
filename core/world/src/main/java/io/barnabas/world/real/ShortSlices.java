package io.barnabas.world.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a short scheduler time slice from Linux for each thread that waits for fsyncs. When the
 * disk has finished, such a thread could otherwise wait up to a scheduler tick behind a busy
 * process in another control group, however low that group's weight is. A short slice lets it run
 * at once, without a larger share of the processors. Kernels before 6.12 ignore the request.
 * Thread-safe.
 */
final class ShortSlices {
  private static final Logger LOG = LoggerFactory.getLogger(ShortSlices.class);

  private static final long SLICE_NANOS = 500_000;

  /**
   * The number of fsyncs after which the native system call is linked. The JDK's linker costs time
   * and memory, which an idle node should not spend.
   */
  private static final long FSYNCS_BEFORE_LINKING = 1_000;

  /**
   * The system call number of {@code sched_setattr} for each architecture. The number of {@code
   * sched_getattr} is one higher.
   */
  private static final Map<String, Long> SETATTR = Map.of("amd64", 314L, "aarch64", 274L);

  // The layout of struct sched_attr.
  private static final int ATTR_BYTES = 48;
  private static final int POLICY_AT = 4;
  private static final int FLAGS_AT = 8;
  private static final int RUNTIME_AT = 24;
  private static final int SCHED_OTHER = 0;

  /**
   * The flag SCHED_FLAG_RESET_ON_FORK, with which threads that this thread starts get the default
   * time slice.
   */
  private static final long RESET_ON_FORK = 1;

  private record Syscall(MethodHandle handle, long setattr) {}

  private final AtomicLong fsyncs = new AtomicLong();

  @SuppressWarnings("ThreadLocalUsage") // A process has one disk.
  private final ThreadLocal<Boolean> hasAsked = ThreadLocal.withInitial(() -> false);

  private volatile Optional<Syscall> syscall = Optional.empty();

  /**
   * Requests a short time slice for the calling platform thread, once, as soon as the system call
   * is linked. It must be called before each fsync or synchronous write.
   */
  void beforeFsync() {
    Optional<Syscall> linked = syscall;
    if (linked.isEmpty()) {
      if (fsyncs.incrementAndGet() == FSYNCS_BEFORE_LINKING) {
        Thread.ofPlatform().daemon().name("barnabas-linker").start(this::link);
      }
    } else if (!Thread.currentThread().isVirtual() && !hasAsked.get()) {
      hasAsked.set(true);
      ask(linked.get());
    }
  }

  @SuppressWarnings("restricted") // Only where native access is enabled.
  void link() {
    if (!isPossible()) {
      return;
    }
    long setattr = Objects.requireNonNull(SETATTR.get(System.getProperty("os.arch")));
    Linker linker = Linker.nativeLinker();
    FunctionDescriptor type =
        FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG);
    syscall =
        linker
            .defaultLookup()
            .find("syscall")
            .map(address -> linker.downcallHandle(address, type, Linker.Option.firstVariadicArg(1)))
            .map(handle -> new Syscall(handle, setattr));
  }

  static boolean isPossible() {
    return SETATTR.containsKey(System.getProperty("os.arch"))
        && ShortSlices.class.getModule().isNativeAccessEnabled()
        && isHarmless();
  }

  /**
   * Returns whether the system call can be tried without risk. A container's seccomp filter only
   * refuses the call, but systemd's {@code SystemCallFilter} ends the process.
   */
  private static boolean isHarmless() {
    try {
      return System.getProperty("os.name").equals("Linux")
          && (System.getenv("INVOCATION_ID") == null
              || Files.readAllLines(Path.of("/proc/self/status")).contains("Seccomp:\t0"));
    } catch (IOException e) {
      LOG.debug("It is unknown whether system calls are filtered", e);
      return false;
    }
  }

  /**
   * Sets a short time slice for the calling thread. It keeps the thread's nice value, and changes
   * nothing if an operator has chosen another scheduling policy.
   */
  private static void ask(Syscall syscall) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attr = arena.allocate(ATTR_BYTES, Long.BYTES);
      if (call(syscall, syscall.setattr() + 1, attr, ATTR_BYTES) == 0
          && attr.get(JAVA_INT, POLICY_AT) == SCHED_OTHER) {
        attr.set(JAVA_LONG, FLAGS_AT, RESET_ON_FORK);
        attr.set(JAVA_LONG, RUNTIME_AT, SLICE_NANOS);
        if (call(syscall, syscall.setattr(), attr, 0) != 0) {
          LOG.debug("The kernel refuses a short time slice");
        }
      }
    }
  }

  private static long call(Syscall syscall, long number, MemorySegment attr, long argument) {
    try {
      return (long) syscall.handle().invokeExact(number, 0L, attr, argument, 0L);
    } catch (Throwable e) {
      throw new LinkageError("A system call could not be made", e);
    }
  }
}
