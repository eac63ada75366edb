package io.barnabas.bench.limits;

import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.meter.Figures;
import io.barnabas.harness.Directories;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CRC32C;

/**
 * The system calls of replication, without a broker. Each replica is a thread that reads a round of
 * bytes from a socket, computes their checksum, appends them to a file, fsyncs that, and responds.
 * The first replica is the leader, and passes each round on to the others before its own fsync.
 *
 * @param files how many files of a replica take the rounds in turn
 * @param groups how many such sets of replicas work at the same time
 */
record BareReplicas(int replicas, int roundBytes, int files, int groups, int rounds) {
  /** Notes the rate, the CPU time of the replicas' threads, and the latency of a round. */
  void measure(Path folder, Figures figures, String figure)
      throws IOException, InterruptedException, ExecutionException {
    Files.createDirectories(folder);
    List<Future<Long>> cpuNanos = new ArrayList<>();
    List<Future<Latencies>> clients = new ArrayList<>();
    long beganNanos = System.nanoTime();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int group = 0; group < groups; group++) {
        List<SocketChannel> followers = new ArrayList<>();
        for (int replica = 1; replica < replicas; replica++) {
          followers.add(start(folder.resolve(group + "-" + replica), List.of(), threads, cpuNanos));
        }
        SocketChannel leader = start(folder.resolve(group + "-0"), followers, threads, cpuNanos);
        clients.add(threads.submit(() -> send(leader)));
      }
    }
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    double bytes = (double) roundBytes * rounds * groups;
    figures.add(figure + ": s", seconds);
    figures.add(figure + ": MB/s", bytes / 1e6 / seconds);
    figures.add(
        figure + ": CPU s/GB", results(cpuNanos).stream().mapToLong(Long::longValue).sum() / bytes);
    Latencies.together(results(clients)).report(figures, figure, 0);
    Directories.delete(folder);
  }

  private static <T> List<T> results(List<Future<T>> futures)
      throws InterruptedException, ExecutionException {
    List<T> results = new ArrayList<>();
    for (Future<T> future : futures) {
      results.add(future.get());
    }
    return results;
  }

  /** Starts a replica, and returns the connection to it. */
  private SocketChannel start(
      Path prefix,
      List<SocketChannel> followers,
      ExecutorService threads,
      List<Future<Long>> cpuNanos)
      throws IOException {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      SocketChannel to = SocketChannel.open(listener.getLocalAddress());
      SocketChannel from = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
      cpuNanos.add(threads.submit(() -> replicate(from, followers, prefix)));
      return to.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }
  }

  private Latencies send(SocketChannel leader) throws IOException {
    byte[] content = new byte[roundBytes];
    new Random(0).nextBytes(content);
    ByteBuffer round = ByteBuffer.allocateDirect(roundBytes).put(content);
    ByteBuffer response = ByteBuffer.allocateDirect(Integer.BYTES);
    Latencies latencies = new Latencies(rounds);
    try (leader) {
      for (int i = 0; i < rounds; i++) {
        long beganNanos = System.nanoTime();
        Sockets.write(leader, round.clear());
        Sockets.fill(leader, response, Integer.BYTES);
        latencies.add(System.nanoTime() - beganNanos);
      }
    }
    return latencies;
  }

  /** Returns the CPU time of its rounds. */
  private long replicate(SocketChannel from, List<SocketChannel> followers, Path prefix)
      throws IOException {
    Disk disk = RealWorld.create().disk();
    List<DiskFile> logs = new ArrayList<>();
    ByteBuffer round = ByteBuffer.allocateDirect(roundBytes);
    ByteBuffer response = ByteBuffer.allocateDirect(Integer.BYTES);
    try (from) {
      for (int file = 0; file < files; file++) {
        logs.add(disk.openForAppend(Path.of(prefix + "-" + file)));
      }
      long beganNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
      for (int i = 0; i < rounds; i++) {
        CRC32C checksum = new CRC32C();
        checksum.update(Sockets.fill(from, round, roundBytes));
        for (SocketChannel follower : followers) {
          Sockets.write(follower, round.clear());
        }
        logs.get(i % files).append(round.clear());
        logs.get(i % files).force();
        for (SocketChannel follower : followers) {
          Sockets.fill(follower, response, Integer.BYTES);
        }
        Sockets.write(from, response.clear().putInt((int) checksum.getValue()).flip());
      }
      return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beganNanos;
    } finally {
      for (SocketChannel follower : followers) {
        follower.close();
      }
      for (DiskFile log : logs) {
        log.close();
      }
    }
  }
}
