package io.barnabas.log.partition;

import io.barnabas.log.segment.Segment;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Forces the files of a log as far as they changed. Only while the log's flushing lock is held. */
final class ForcedPart {
  /** The pause before a force is tried again, if a file could not be opened for it. */
  private static final long RETRY_MS = 1_000;

  /**
   * The work of one force.
   *
   * @param journalled the journal's newest entry for these records
   * @param bytes as {@link LogJournal#forceBegins}
   * @param isAwaited whether records count only once that is done
   */
  record Taken(
      List<Segment> dirty,
      boolean folder,
      long end,
      long cutsBefore,
      long journalled,
      long bytes,
      boolean isAwaited) {}

  private final LogCore core;
  private final LogJournal journal;
  private final BooleanSupplier isAwaited;
  private final Runnable again;
  private final AtomicBoolean retrying = new AtomicBoolean();

  /**
   * For a log that is open.
   *
   * @param isAwaited asked under the core's lock: whether records count only once they are forced
   * @param again has another thread force the log
   */
  ForcedPart(LogCore core, LogJournal journal, BooleanSupplier isAwaited, Runnable again) {
    this.core = core;
    this.journal = journal;
    this.isAwaited = isAwaited;
    this.again = again;
  }

  /** Takes all that is to be forced now; null if nothing can be. */
  @Nullable Taken take() {
    try {
      return takeAll();
    } catch (TooManyFilesException e) {
      return null;
    } catch (IOException e) {
      core.fail(e);
      // This log can no longer be forced, so the journal need not wait for it.
      journal.forced(journal.newestEntry());
      return null;
    }
  }

  private @Nullable Taken takeAll() throws IOException {
    List<Segment> dirty = new ArrayList<>(1);
    core.lock.lock();
    try {
      if (!core.isOpen()) {
        return null;
      }
      // Only the newest segment can be dirty.
      List<Segment> segments = core.state.segments();
      for (int i = segments.size() - 1; i >= 0 && segments.get(i).dirty; i--) {
        if (segments.get(i).hold()) {
          segments.get(i).dirty = false;
          dirty.addFirst(segments.get(i));
        }
      }
      boolean folder = core.folderDirty;
      core.folderDirty = false;
      return new Taken(
          dirty,
          folder,
          core.state.endOffset(),
          core.cuts,
          journal.newestEntry(),
          journal.forceBegins(),
          isAwaited.getAsBoolean());
    } catch (IOException e) {
      putOff(dirty, false);
      dirty.forEach(Segment::release);
      throw e;
    } finally {
      core.lock.unlock();
    }
  }

  /** Marks the segments and the folder as dirty again, so that they are forced later. */
  private void putOff(List<Segment> dirty, boolean folder) {
    core.lock.lock();
    try {
      dirty.forEach(segment -> segment.dirty = true);
      core.folderDirty |= folder;
    } finally {
      core.lock.unlock();
    }
    if (retrying.compareAndSet(false, true)) {
      core.directory.later(RETRY_MS, this::retry);
    }
  }

  private void retry() {
    retrying.set(false);
    again.run();
  }

  /** Whether the force succeeded. If not, the directory has failed, or the force is tried again. */
  boolean force(Taken taken) {
    try {
      for (Segment segment : taken.dirty) {
        segment.file.force(taken.isAwaited);
      }
      if (taken.folder) {
        (taken.isAwaited ? core.disk : core.disk.unwatched()).forceDirectory(core.folder);
      }
    } catch (TooManyFilesException e) {
      // Only the folder had to be opened. To force a forced file again costs nothing.
      putOff(taken.dirty, taken.folder);
      return false;
    } catch (IOException e) {
      core.fail(e);
      return false;
    } finally {
      taken.dirty.forEach(Segment::release);
    }
    return true;
  }
}
