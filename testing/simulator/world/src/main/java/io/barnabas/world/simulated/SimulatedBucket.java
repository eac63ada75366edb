package io.barnabas.world.simulated;

import io.barnabas.world.FileRegion;
import io.barnabas.world.MemoryFile;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.RegionStream;
import io.barnabas.world.simulated.seeds.SeededRandom;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The object store that all machines of a simulation share. It never loses an object. */
public final class SimulatedBucket {
  /** Small, so that tests need several pages. */
  private static final int PAGE_KEYS = 20;

  private static final DelayRange LATE = DelayRange.ofMicros(0, 30_000_000);

  /**
   * How requests go wrong. A rate of 0 means never.
   *
   * @param delay of a request, and again of its response
   * @param refusedOneIn the request fails without an effect
   * @param lostOneIn the request fails, and takes effect at once or up to 30 seconds later
   * @param corruptOneIn a read returns a flipped bit
   */
  public record Faults(DelayRange delay, int refusedOneIn, int lostOneIn, int corruptOneIn) {
    public static final Faults NONE = new Faults(DelayRange.ofMicros(500, 5_000), 0, 0, 0);
    public static final Faults DOWN = new Faults(NONE.delay, 1, 0, 0);
  }

  /** Chooses requests by their key and their method: put, get, delete or list. */
  @FunctionalInterface
  public interface Requests {
    Requests NONE = (_, _) -> false;

    boolean include(String method, String key);
  }

  private final NavigableMap<String, byte[]> objects = new TreeMap<>();
  private final List<Runnable> late = new ArrayList<>();
  private final Scheduler scheduler;

  /** Owns the timers of late requests, which outlive their senders. */
  private final Supplier<SimulatedMachine> host;

  private Faults faults = Faults.NONE;
  private Requests held = Requests.NONE;
  private Requests refused = Requests.NONE;
  private long reads;

  SimulatedBucket(Scheduler scheduler, Supplier<SimulatedMachine> host) {
    this.scheduler = scheduler;
    this.host = host;
  }

  public void setFaults(Faults faults) {
    this.faults = faults;
  }

  /** Makes requests hang before their effect, until a later call leaves them out. */
  public void hold(Requests requests) {
    held = requests;
  }

  /** Makes requests fail without an effect, until a later call leaves them out. */
  public void refuse(Requests requests) {
    refused = requests;
  }

  /** The objects themselves, for tests to inspect or change. */
  public NavigableMap<String, byte[]> objects() {
    return objects;
  }

  /** The number of requests for an object's bytes so far. */
  public long reads() {
    return reads;
  }

  /** Lets all failed requests that are still under way take effect now. */
  public void settle() {
    List.copyOf(late).forEach(this::land);
  }

  private void land(Runnable effect) {
    if (late.remove(effect)) {
      effect.run();
    }
  }

  ObjectStore clientOn(SimulatedMachine machine) {
    return new Client(machine);
  }

  private final class Client implements ObjectStore {
    private final SimulatedMachine machine;
    private final SeededRandom random = scheduler.random().fork();

    Client(SimulatedMachine machine) {
      this.machine = machine;
    }

    @Override
    public void put(String key, List<FileRegion> content) throws IOException {
      byte[] bytes = new RegionStream(content).readAllBytes();
      request("put", key, () -> objects.put(key, bytes));
    }

    @Override
    public ByteBuffer get(String key, int maxBytes) throws IOException {
      byte[] bytes = download(key);
      if (bytes.length > maxBytes) {
        throw new IOException("%s is longer than %s bytes".formatted(key, maxBytes));
      }
      return ByteBuffer.wrap(bytes);
    }

    @Override
    public void read(String key, long position, ByteBuffer... targets) throws IOException {
      MemoryFile object = new MemoryFile(ByteBuffer.wrap(download(key)));
      long next = position;
      for (ByteBuffer target : targets) {
        next += object.read(target, next);
        if (target.hasRemaining()) {
          throw new EOFException(key + " ends too early");
        }
      }
    }

    private byte[] download(String key) throws IOException {
      reads++;
      List<byte[]> found = new ArrayList<>();
      request("get", key, () -> Optional.ofNullable(objects.get(key)).ifPresent(found::add));
      if (found.isEmpty()) {
        throw new NoSuchFileException(key);
      }
      byte[] bytes = found.getFirst().clone();
      if (bytes.length > 0 && random.oneIn(faults.corruptOneIn())) {
        bytes[random.nextInt(bytes.length)] ^= 1;
      }
      return bytes;
    }

    @Override
    public void delete(String key) throws IOException {
      request("delete", key, () -> objects.remove(key));
    }

    @Override
    public List<String> list(String prefix, String after) throws IOException {
      List<String> page = new ArrayList<>();
      request(
          "list",
          prefix,
          () ->
              objects.tailMap(after, false).keySet().stream()
                  .filter(key -> key.startsWith(prefix))
                  .limit(PAGE_KEYS)
                  .forEach(page::add));
      return page;
    }

    private void request(String method, String key, Runnable effect) throws IOException {
      machine.threads().sleep(faults.delay().pick(random));
      while (held.include(method, key)) {
        machine.threads().sleep(Faults.NONE.delay().pick(random));
      }
      scheduler.trace().add(method, key, 0);
      if (refused.include(method, key) || random.oneIn(faults.refusedOneIn())) {
        throw new IOException("the store refused to %s %s".formatted(method, key));
      }
      if (random.oneIn(faults.lostOneIn())) {
        long lateNanos = random.oneIn(2) ? LATE.pick(random) : 0;
        late.add(effect);
        scheduler.at(scheduler.nanoTime() + lateNanos, host.get(), () -> land(effect));
        throw new IOException("the store did not respond to %s %s".formatted(method, key));
      }
      effect.run();
      machine.threads().sleep(faults.delay().pick(random));
    }

    @Override
    public void close() {}
  }
}
