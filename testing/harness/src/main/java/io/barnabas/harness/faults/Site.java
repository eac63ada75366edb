package io.barnabas.harness.faults;

import io.barnabas.harness.Commands;
import io.barnabas.harness.NodeHost;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The network and disks of a cluster, removed at the latest when this JVM ends. Any thread. */
public final class Site implements Closeable {
  private final @Nullable Network network;
  private final @Nullable Disks disks;
  private final AtomicBoolean closed = new AtomicBoolean();

  private Site(@Nullable Network network, @Nullable Disks disks) {
    this.network = network;
    this.disks = disks;
    Runtime.getRuntime().addShutdownHook(new Thread(this::closeAtExit, "remove-site"));
  }

  /**
   * Makes what the faults need.
   *
   * @param directory for the nodes, empty or absent
   * @param hasNetwork whether each node gets a network namespace
   * @param disks empty if the nodes share the disk of the directory
   */
  public static Site create(
      Path directory, int nodes, boolean hasNetwork, Optional<Disks.Kind> disks)
      throws IOException, InterruptedException {
    Network network = hasNetwork ? Network.create(nodes) : null;
    try {
      return new Site(
          network, disks.isPresent() ? Disks.create(directory, nodes, disks.get()) : null);
    } catch (IOException | InterruptedException e) {
      if (network != null) {
        network.close();
      }
      throw e;
    }
  }

  /** Why nodes cannot have networks of their own on this machine; empty if they can. */
  public static Optional<String> missingForNetwork() {
    return Commands.missing("ip", "nsenter");
  }

  /** The same for disks. */
  public static Optional<String> missingForDisks() {
    return Commands.missing("mkfs.ext4", "mount", "umount");
  }

  /** Where a node's process runs. */
  public NodeHost host(int node) {
    return network == null ? NodeHost.LOCAL : network.host(node);
  }

  /** The address at which the nodes reach this process and its other children. */
  public String clientsAddress() {
    return network == null ? NodeHost.LOCAL.address() : network.address(0);
  }

  /** The nodes' network, if it is one of their own. */
  public Optional<Network> network() {
    return Optional.ofNullable(network);
  }

  /** The nodes' disks, if they have some of their own. */
  public Optional<Disks> disks() {
    return Optional.ofNullable(disks);
  }

  /** Ends what would keep processes from ending. */
  public void release() throws IOException {
    if (disks != null) {
      disks.releaseAll();
    }
  }

  /** Takes everything away; the nodes have ended. */
  @Override
  public void close() throws IOException {
    if (closed.getAndSet(true)) {
      return;
    }
    try {
      release();
      if (disks != null) {
        disks.close();
      }
    } finally {
      if (network != null) {
        network.close();
      }
    }
  }

  /** The hooks of the nodes kill them meanwhile, and unmounting waits for that. */
  private void closeAtExit() {
    try {
      close();
    } catch (IOException e) {
      System.err.println("Left over: " + e.getMessage());
    }
  }
}
