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

  /** The time limit of commands that are submitted without one. */
  private static final int MOST_WAIT_MS = 30_000;

  /** The shortest time limit, because the quorum needs some time. */
  private static final int LEAST_WAIT_MS = 1_000;

  private final World world;
  private final Quorum quorum;
  private final CommittedState state;
  private final StateChangeLog changeLog;
  private final ImageListeners listeners;
  private final ControlLoop loop;
  private final WorldThread thread;
  private final UpgradeClock upgrade;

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
    upgrade = new UpgradeClock(world, this);
    thread = world.threads().startPlatform("barnabas-controller", loop::run);
  }

  /**
   * Replays the metadata log, then accepts commands. The controller closes the quorum, also if this
   * method fails. Must run on a platform thread, because the quorum may fsync files.
   *
   * @param onFailure called once if the quorum fails for good or a committed entry cannot be
   *     applied. The control thread calls it, so it must neither wait nor close the controller
   * @throws IOException with a message for the operator
   */
  public static Controller start(
      World world, Quorum quorum, String clusterId, Consumer<IOException> onFailure)
      throws IOException {
    return start(world, quorum, clusterId, _ -> _ -> List.of(), onFailure);
  }

  /** Looks at the replayed metadata before the controller adds to it. */
  public interface Preparation {
    /**
     * Returns the first decisions of this controller whenever it becomes active. That function must
     * not wait.
     *
     * @throws IOException if the node must not go on with this metadata
     */
    Function<ClusterImage, List<MetadataRecord>> after(ClusterImage replayed) throws IOException;
  }

  /** Starts a controller with first decisions of its own. */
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
      first = preparation.after(state.image());
    } catch (IOException | RuntimeException e) {
      quorum.close();
      throw e;
    }
    return new Controller(world, quorum, monitor, state, changeLog, first, onFailure);
  }

  /** The newest committed image. Never waits. */
  public ClusterImage image() {
    return state.image();
  }

  /** The events up to the newest committed image. Never waits. */
  public ClusterHistory history() {
    return state.history();
  }

  /**
   * From now on logs the events of all nodes, and those of this node's replicas. Until then only
   * this controller's own decisions are logged, so that a replay repeats no line.
   */
  public void logEventsFor(int nodeId) {
    changeLog.follow(nodeId);
  }

  /** From now on counts the image, and the replicas that it gives this node, against the heap. */
  public void countHeapFor(int nodeId, HeapAccount heap) {
    ImageMemory.countOn(nodeId, heap, this::image);
  }

  /** Whether this node is the active controller, as far as it knows, and has announced that. */
  public boolean isActive() {
    return leadership().active();
  }

  /**
   * The leader of the quorum. It counts as active once it decides and the listeners have the image
   * with all earlier decisions.
   */
  public Leadership leadership() {
    return loop.leadership();
  }

  /** Submits a command with the default time limit; see {@link #submit(Command, int)}. */
  public <A> CompletableFuture<A> submit(Command<A> command) {
    return submit(command, MOST_WAIT_MS);
  }

  /**
   * Decides a command, commits its records, tells the listeners, and responds. Never waits.
   *
   * @param timeoutMs the time limit to begin with the command and to learn its outcome; at least a
   *     second
   * @return the response; or an {@link ApiException}. Nothing has changed if that is the command's
   *     own refusal, {@link ThrottlingQuotaExceededException} (too many commands wait), {@link
   *     KafkaStorageException} (the disk is full) or {@link NotControllerException} (another node
   *     decides, or this one stops). The outcome is unknown after a {@link TimeoutException}. The
   *     control thread completes it, so callbacks must not block
   */
  public <A> CompletableFuture<A> submit(Command<A> command, int timeoutMs) {
    long waitNanos = Math.max(LEAST_WAIT_MS, timeoutMs) * MILLISECOND_NANOS;
    long now = world.clock().nanoTime();
    ControllerRequest<A> request = new ControllerRequest<>(command, now, now + waitNanos);
    loop.add(request);
    return request.response();
  }

  /**
   * Calls the listener with the present image now, on this thread, then with each newer image on
   * the control thread. The listener may miss all but the last of several quick changes. It may
   * wait for disks, but delays the responses until it returns. It must not throw.
   */
  public void onImage(Consumer<ClusterImage> listener) {
    listeners.onImage(listener);
  }

  /**
   * Calls the listener with {@link #leadership} now, on this thread, then after each change on the
   * control thread, after the image that belongs to it. The listener must neither wait nor throw.
   */
  public void onLeadership(Consumer<Leadership> listener) {
    listeners.onLeadership(listener);
  }

  /**
   * Completes when the listeners have an image of this version or a newer one. Never waits.
   *
   * @return fails with a {@link TimeoutException} if the controller stops before. The control
   *     thread or the caller completes it
   */
  public CompletableFuture<Void> awaitVersion(long version) {
    return listeners.awaitVersion(version);
  }

  /**
   * Completes when this node has every change that any client of the cluster was told of before
   * this call. Fails as {@link #awaitVersion} does, or with an {@link IOException} if the quorum
   * does not respond.
   */
  public CompletableFuture<Void> readBarrier() {
    return quorum.readIndex().thenCompose(this::awaitVersion);
  }

  /** The voters and observers, with the progress of each if this node leads. */
  public QuorumStatus quorumStatus() {
    return quorum.status();
  }

  /** As {@link Quorum#addVoter}. */
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return quorum.addVoter(member);
  }

  /** As {@link Quorum#removeVoter}. */
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return quorum.removeVoter(nodeId, directoryId);
  }

  /**
   * Hands the leadership of the quorum to another voter, if there is one, as {@link
   * Quorum#handOver} does.
   */
  public boolean handOver() {
    return quorum.handOver();
  }

  /** Raises the cluster's release level when all nodes run the new release. */
  public UpgradeClock upgrade() {
    return upgrade;
  }

  /** Finishes the entry in flight, refuses waiting requests, stops, and closes the quorum. */
  @Override
  public void close() throws IOException {
    upgrade.close();
    loop.stop();
    thread.join();
    try {
      quorum.close();
    } finally {
      changeLog.drain();
    }
  }
}
