package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.heap.HeapAccount;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * This node's part in the control of the cluster. On the node that leads the quorum it is the
 * active controller and decides all changes. On other nodes it follows the committed changes and
 * passes them to the node's listeners. Safe for use by any thread.
 */
public final class Controller implements AutoCloseable {
  private static final long MILLISECOND_NANOS = 1_000_000;

  /** The time limit of a command that is submitted without a time limit. */
  private static final int DEFAULT_TIMEOUT_MS = 30_000;

  /**
   * The lowest time limit of a command. Shorter limits are raised to it, because a commit takes
   * some time.
   */
  private static final int MIN_TIMEOUT_MS = 1_000;

  private final World world;
  private final Quorum quorum;
  private final CommittedState state;
  private final StateChangeLog changeLog;
  private final ImageListeners listeners;
  private final ControlLoop loop;
  private final WorldThread thread;
  private final UpgradeClock upgradeClock;

  private Controller(
      World world,
      Quorum quorum,
      Monitor monitor,
      CommittedState state,
      StateChangeLog changeLog,
      Function<ClusterImage, List<MetadataRecord>> first,
      Consumer<IOException> onFailure) {
    this.world = world;
    this.quorum = quorum;
    this.state = state;
    this.changeLog = changeLog;
    listeners = new ImageListeners(monitor, state.image());
    listeners.onLeadership(new ElectionTimes(world));
    loop = new ControlLoop(world, quorum, monitor, state, first, listeners, onFailure);
    upgradeClock = new UpgradeClock(world, this);
    thread = world.threads().startPlatform("barnabas-controller", loop::run);
  }

  /**
   * Starts a controller, which replays the metadata log and then accepts commands. The controller
   * closes the quorum, also if this method fails. Must run on a platform thread, because the quorum
   * may fsync files.
   *
   * @param onFailure called once if the quorum fails permanently or a committed entry cannot be
   *     applied. The control thread calls it, so it must neither block nor close the controller
   * @throws IOException with a message for the operator
   */
  public static Controller start(
      World world, Quorum quorum, String clusterId, Consumer<IOException> onFailure)
      throws IOException {
    return start(world, quorum, clusterId, _ -> _ -> List.of(), onFailure);
  }

  /**
   * A startup hook that inspects the replayed metadata before the controller appends anything to
   * it.
   */
  public interface Preparation {
    /**
     * Inspects the replayed metadata, and returns a function that yields extra records for the
     * first entry each time this controller becomes active. That function must not block.
     *
     * @throws IOException if the node must not start with this metadata
     */
    Function<ClusterImage, List<MetadataRecord>> prepareActivationRecords(ClusterImage replayed)
        throws IOException;
  }

  /**
   * Starts a controller, which replays the metadata log and then accepts commands. The preparation
   * supplies extra records for the first entry of each epoch in which this controller is active.
   */
  public static Controller start(
      World world,
      Quorum quorum,
      String clusterId,
      Preparation preparation,
      Consumer<IOException> onFailure)
      throws IOException {
    Monitor monitor = world.threads().newMonitor();
    StateChangeLog changeLog = new StateChangeLog(world.threads());
    CommittedState state = new CommittedState(monitor, ClusterImage.empty(clusterId), changeLog);
    Function<ClusterImage, List<MetadataRecord>> first;
    try {
      quorum.start(state);
      state.checkReplayed(clusterId);
      first = preparation.prepareActivationRecords(state.image());
    } catch (IOException | RuntimeException e) {
      quorum.close();
      throw e;
    }
    return new Controller(world, quorum, monitor, state, changeLog, first, onFailure);
  }

  /** Returns the newest committed metadata image on this node. Never blocks. */
  public ClusterImage image() {
    return state.image();
  }

  /** Returns the history of cluster events up to the newest committed image. Never blocks. */
  public ClusterHistory history() {
    return state.history();
  }

  /**
   * Starts logging the events of all nodes and of the given node's replicas. Before this call only
   * this controller's own decisions are logged, so that a replay of the metadata log repeats no
   * line.
   */
  public void logEventsFor(int nodeId) {
    changeLog.startLoggingForNode(nodeId);
  }

  /**
   * Starts counting the metadata image, and the replicas that it assigns to the given node, against
   * the node's heap shares.
   */
  public void countHeapFor(int nodeId, HeapAccount heap) {
    ImageMemory.registerHeapCounters(nodeId, heap, this::image);
  }

  /**
   * Returns whether this node is the active controller as far as it knows, and has committed the
   * entry that announces this.
   */
  public boolean isActive() {
    return leadership().active();
  }

  /**
   * Returns the quorum's leader and epoch. The leadership counts as active once this node decides
   * commands and its listeners have the image with all earlier decisions.
   */
  public Leadership leadership() {
    return loop.leadership();
  }

  /** Submits a command with the default time limit; see {@link #submit(Command, int)}. */
  public <A> CompletableFuture<A> submit(Command<A> command) {
    return submit(command, DEFAULT_TIMEOUT_MS);
  }

  /**
   * Submits a command. The control thread decides it, commits its records, notifies the listeners,
   * and completes the future, so callbacks must not block. This method never blocks.
   *
   * @param timeoutMs the time limit to begin deciding the command and to learn its outcome; raised
   *     to at least a second
   * @return the response, or a failure with an {@link ApiException}. Nothing has changed after the
   *     command's own refusal, a {@link ThrottlingQuotaExceededException} (too many commands wait),
   *     a {@link KafkaStorageException} (the disk is full) or a {@link NotControllerException}
   *     (another node is active, or this one is stopping). The outcome is unknown after a {@link
   *     TimeoutException}
   */
  public <A> CompletableFuture<A> submit(Command<A> command, int timeoutMs) {
    long waitNanos = Math.max(MIN_TIMEOUT_MS, timeoutMs) * MILLISECOND_NANOS;
    long now = world.clock().nanoTime();
    ControllerRequest<A> request = new ControllerRequest<>(command, now, now + waitNanos);
    loop.add(request);
    return request.response();
  }

  /**
   * Registers a listener for metadata images. It is called with the current image on this thread,
   * and later with each newer image on the control thread. It may miss all but the last of several
   * quick changes. It may block on disks, but that delays the controller's responses. It must not
   * throw.
   */
  public void onImage(Consumer<ClusterImage> listener) {
    listeners.onImage(listener);
  }

  /**
   * Registers a listener for the quorum's leadership. It is called with the current {@link
   * #leadership} on this thread, and after each change on the control thread, once the image
   * listeners have the matching image. It must neither block nor throw.
   */
  public void onLeadership(Consumer<Leadership> listener) {
    listeners.onLeadership(listener);
  }

  /**
   * Returns a future that completes when the listeners have received an image of at least this
   * version. The control thread or the caller completes it. It fails with a {@link
   * TimeoutException} if the controller stops first.
   */
  public CompletableFuture<Void> awaitVersion(long version) {
    return listeners.awaitVersion(version);
  }

  /**
   * Returns a future that completes when this node has applied every metadata change that was
   * acknowledged to any client before this call. It fails with a timeout if the controller stops
   * first, or with an {@link IOException} if the quorum does not respond.
   */
  public CompletableFuture<Void> readBarrier() {
    return quorum.readIndex().thenCompose(this::awaitVersion);
  }

  /**
   * Returns the quorum's voters and observers, with the replication progress of each if this node
   * is the leader.
   */
  public QuorumStatus quorumStatus() {
    return quorum.status();
  }

  /** Adds a voter to the quorum; see {@link Quorum#addVoter}. */
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return quorum.addVoter(member);
  }

  /** Removes a voter from the quorum; see {@link Quorum#removeVoter}. */
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return quorum.removeVoter(nodeId, directoryId);
  }

  /**
   * Transfers the leadership of the quorum to another voter, if there is one; see {@link
   * Quorum#transferLeadership}.
   */
  public boolean handOver() {
    return quorum.transferLeadership();
  }

  /**
   * Returns the component that finalizes the cluster's feature level once all nodes run the new
   * release.
   */
  public UpgradeClock upgradeClock() {
    return upgradeClock;
  }

  /** Finishes the entry in flight, refuses waiting requests, stops, and closes the quorum. */
  @Override
  public void close() throws IOException {
    upgradeClock.close();
    loop.stop();
    thread.join();
    try {
      quorum.close();
    } finally {
      changeLog.drain();
    }
  }
}
