package io.barnabas.coordinator.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.Effect.Response;
import io.barnabas.coordinator.Effect.SetTimer;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** A small state machine: notes by name, some of which write themselves after a while. */
final class ExampleMachine
    implements StateMachine<ExampleMachine.State, ExampleMachine.Command, String> {
  static final String ALARM = "alarm";

  /** A text that cannot be gone on from, as if this had a defect. */
  static final String DEFECT = "defect";

  /** The text of a note that has to be posted on another node. */
  static final String TO_POST = "to post";

  /** Its text after that. */
  static final String POSTED = "posted";

  /** A name that was written in an open transaction. */
  record Draft(long producerId, String name) {}

  /**
   * The notes.
   *
   * @param texts by name, the lasting part
   * @param toPost the names of the notes that have to be posted
   * @param drafts the texts of open transactions
   * @param waiting the commands that wait for a name to be written, the passing part
   */
  record State(
      PMap<String, String> texts,
      PSet<String> toPost,
      PMap<Draft, String> drafts,
      PMap<String, Long> waiting) {
    /** A text outside of transactions comes after all drafts for the same name. */
    State with(String name, String text) {
      return new State(
          texts.plus(name, text),
          text.equals(TO_POST) ? toPost.plus(name) : toPost.minus(name),
          drafts.minusAll(drafts.keySet().stream().filter(of -> of.name().equals(name)).toList()),
          waiting);
    }

    State withDrafts(PMap<Draft, String> changed) {
      return new State(texts, toPost, changed, waiting);
    }

    State withWaiting(PMap<String, Long> changed) {
      return new State(texts, toPost, drafts, changed);
    }
  }

  sealed interface Command {
    /** Responds with what was there before, or an empty text. */
    record Write(String name, String text) implements Command {}

    /** Responds with the text that is written next. */
    record Await(String name) implements Command {}

    /** Responds at once; the name is written later. */
    record WriteLater(String name, long delayMs) implements Command {}

    /** Writes in a transaction, and responds with the name. */
    record WriteIn(OpenTransaction transaction, String name, String text) implements Command {}

    /** Cannot be decided, as if the state machine had a defect. */
    record Fail() implements Command {}

    /** Writes, and responds twice by a defect. */
    record RespondTwice(String name) implements Command {}
  }

  @Override
  public State initial() {
    return new State(
        HashTreePMap.empty(), HashTreePSet.empty(), HashTreePMap.empty(), HashTreePMap.empty());
  }

  private static String text(Bytes bytes) {
    return new String(bytes.array(), UTF_8);
  }

  private static Bytes bytes(String text) {
    return Bytes.of(text.getBytes(UTF_8));
  }

  @Override
  public State replay(State state, CoordinatorRecord record) {
    return state.with(text(record.key()), record.value().map(ExampleMachine::text).orElseThrow());
  }

  @Override
  public State replay(State state, CoordinatorRecord record, Producer producer) {
    return state.withDrafts(
        state
            .drafts()
            .plus(
                new Draft(producer.id(), text(record.key())),
                record.value().map(ExampleMachine::text).orElseThrow()));
  }

  @Override
  public State onTransactionEnded(State state, Producer producer, boolean commits) {
    State after = state;
    for (Map.Entry<Draft, String> draft : state.drafts().entrySet()) {
      if (draft.getKey().producerId() == producer.id()) {
        after = after.withDrafts(after.drafts().minus(draft.getKey()));
        after = commits ? after.with(draft.getKey().name(), draft.getValue()) : after;
      }
    }
    return after;
  }

  @Override
  public CoordinatorDecision<State, String> onLoaded(State state, ClusterImage image, long nowMs) {
    if (state.texts().containsValue(DEFECT)) {
      throw new IllegalStateException("a defect");
    }
    return CoordinatorDecision.nothing(state);
  }

  private static CoordinatorRecord record(String name, String text) {
    return new CoordinatorRecord(bytes(name), Optional.of(bytes(text)));
  }

  private static CoordinatorDecision<State, String> write(
      State state, String name, String text, List<Effect<String>> effects) {
    List<Effect<String>> all = new ArrayList<>(effects);
    Long waiter = state.waiting().get(name);
    if (waiter != null) {
      all.add(new Response<>(waiter, text));
    }
    return new CoordinatorDecision<>(
        List.of(record(name, text)),
        state.with(name, text).withWaiting(state.waiting().minus(name)),
        all);
  }

  @Override
  public CoordinatorDecision<State, String> onTopicsDeleted(
      State state, Set<NamedTopic> topics, long nowMs) {
    if (state.texts().containsValue(DEFECT)) {
      throw new IllegalStateException("a defect");
    }
    return CoordinatorDecision.nothing(state);
  }

  @Override
  public CoordinatorDecision<State, String> decide(
      State state, Command command, long waiter, ClusterImage image, long nowMs) {
    return switch (command) {
      case Command.Write(String name, String text) ->
          write(
              state,
              name,
              text,
              List.of(new Response<>(waiter, state.texts().getOrDefault(name, ""))));
      case Command.Await(String name) ->
          new CoordinatorDecision<>(
              List.of(), state.withWaiting(state.waiting().plus(name, waiter)), List.of());
      case Command.WriteLater(String name, long delayMs) ->
          new CoordinatorDecision<>(
              List.of(),
              state,
              List.of(new SetTimer<>(name, delayMs), new Response<>(waiter, name)));
      case Command.WriteIn(OpenTransaction transaction, String name, String text) ->
          new CoordinatorDecision<>(
              List.of(record(name, text)),
              Optional.of(transaction),
              replay(state, record(name, text), transaction.producer()),
              List.of(new Response<>(waiter, name)));
      case Command.Fail _ -> throw new IllegalStateException("a defect");
      case Command.RespondTwice(String name) ->
          write(
              state, name, "twice", List.of(new Response<>(waiter, 1), new Response<>(waiter, 2)));
    };
  }

  @Override
  public CoordinatorDecision<State, String> onTimerExpired(State state, String name, long nowMs) {
    if (DEFECT.equals(state.texts().get(name))) {
      throw new IllegalStateException("a defect");
    }
    return write(state, name, ALARM, List.of());
  }

  @Override
  public long bytes(State state) {
    return 0;
  }

  @Override
  public HeapGrowth growth(Command command, State before, State after) {
    return HeapGrowth.NONE;
  }
}
