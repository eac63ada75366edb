package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.mirror.commands.ChangeMirrorStatus;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the notes that make up a mirror's status, and stores them in the metadata. Each step of
 * a round replaces the notes of its kind. Used only by the loop's thread.
 */
final class StatusNotes {
  private static final Logger LOG = LoggerFactory.getLogger(StatusNotes.class);
  private static final int MAX_OF_KIND = 100;
  static final int MAX_CHARACTERS = 300;
  private static final String MORE = "More are not listed.";
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A step of a mirror's round, which reports what it could not copy as notes. */
  interface Step {
    void run(Consumer<Note> notes) throws IOException;
  }

  private final TargetCluster target;
  private final RareLog warnings;
  private final TaskStatus status;
  private final Set<Kind> failing = EnumSet.noneOf(Kind.class);
  private final Map<Kind, List<Note>> byKind = new EnumMap<>(Kind.class);
  private final Map<Kind, List<Note>> lasting = new EnumMap<>(Kind.class);

  /**
   * Starts with the notes stored in the metadata, each of which stays until the step of its kind
   * has run.
   *
   * @param isKept selects the stored notes that {@link #setLastingNotes} replaces, even if that
   *     step cannot run
   */
  StatusNotes(TargetCluster target, Predicate<Note> isKept) {
    this.target = target;
    status = target.node().world().tasks().of(MirrorDeclarations.MIRRORS);
    warnings = new RareLog(target.node().world().clock(), LOG_PAUSE_NANOS, Kind.values().length);
    byKind.putAll(
        target.storedNotes().stream()
            .filter(isKept.negate())
            .collect(Collectors.groupingBy(Note::kind)));
  }

  /**
   * Runs a step. Its failure becomes a note, and does not keep the other steps from running.
   *
   * @return whether it has succeeded
   */
  boolean runStep(Kind kind, Step step) {
    Set<Note> notes = new LinkedHashSet<>();
    boolean hasSucceeded = true;
    try {
      step.run(note -> {
        if (notes.size() < MAX_OF_KIND) {
          notes.add(printable(note));
        } else if (!notes.contains(printable(note))) {
          notes.add(new Note(kind, "", MORE));
        }
      });
    } catch (IOException | ApiException e) {
      notes.add(reportFailure(kind, String.valueOf(e.getMessage())));
      hasSucceeded = false;
    }
    if (hasSucceeded && failing.remove(kind)) {
      status.succeeded(subject(kind));
    }
    byKind.put(kind, List.copyOf(notes));
    return hasSucceeded;
  }

  private Note reportFailure(Kind kind, String reason) {
    // One failure is normal while a leader or a coordinator moves.
    boolean isRepeated = !failing.add(kind) && !target.signal().isClosed();
    if (isRepeated && warnings.isDue(kind.name())) {
      LOG.warn("Mirror {} will try again: {}", target.mirror().name(), Printable.line(reason));
    }
    // Failures of these two kinds are shown in the mirror's status, and need no report of the task.
    if (kind == Kind.SOURCE || kind == Kind.PROMOTION) {
      return printable(new Note(kind, "", reason));
    }
    status.failed(subject(kind), reason);
    return printable(
        new Note(kind, "", isRepeated ? MirrorStatus.STEP_FAILS + ": " + reason : reason));
  }

  /** Clears the task reports of failed steps, because this node no longer retries those steps. */
  void clearFailureReports() {
    failing.forEach(kind -> status.markNotDue(subject(kind)));
  }

  private String subject(Kind kind) {
    return "%s, step %s".formatted(target.mirror().name(), kind);
  }

  /**
   * Sets the lasting notes of a kind. They are kept apart from a step's own notes, so that neither
   * its failure nor its many other notes can displace them.
   */
  void setLastingNotes(Kind kind, List<Note> notes) {
    List<Note> kept =
        new ArrayList<>(notes.stream().limit(MAX_OF_KIND).map(StatusNotes::printable).toList());
    if (notes.size() > MAX_OF_KIND) {
      kept.add(new Note(kind, "", MORE));
    }
    lasting.put(kind, kept);
  }

  private static Note printable(Note note) {
    return new Note(
        note.kind(),
        Printable.line(note.subject(), MAX_CHARACTERS),
        Printable.line(note.sentence(), MAX_CHARACTERS));
  }

  /** Writes the mirror's notes to the metadata if they have changed. */
  void store() throws IOException {
    List<Note> all =
        Stream.concat(byKind.values().stream(), lasting.values().stream())
            .flatMap(List::stream)
            .distinct()
            .sorted(
                Comparator.comparing(Note::kind)
                    .thenComparing(Note::subject)
                    .thenComparing(Note::sentence))
            .toList();
    if (!target.signal().isClosed()) {
      target.submitAndWait(
          new ChangeMirrorStatus(target.mirror().name(), old -> old.withNotes(all)));
    }
  }
}
