package io.barnabas.cli.mirror;

import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.reports.mirror.MirrorsReport.Kind;
import io.barnabas.reports.mirror.MirrorsReport.Note;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the states of mirrors and what they do not copy, for the {@code mirror} subcommands. */
final class MirrorText {
  private MirrorText() {}

  static String state(MirrorView view) {
    if (view.topics().isEmpty() && !view.promoted().isEmpty()) {
      return "promoted";
    } else if (view.isPaused()) {
      return "paused";
    } else if (!view.notesOf(Kind.SOURCE).isEmpty()
        || view.topics().stream().anyMatch(it -> it.stopped() + it.failing() > 0)) {
      return "failing";
    }
    return view.topics().isEmpty() ? "no topics yet" : "copying";
  }

  static String state(MirrorView view, MirrorView.Topic topic) {
    if (topic.stopped() > 0) {
      return topic.stopped() + " stopped";
    } else if (topic.isPromoting()) {
      return "promoting";
    } else if (topic.failing() > 0) {
      return topic.failing() + " failing";
    }
    return view.isPaused() ? "paused" : "copying";
  }

  /**
   * Prints what a mirror does not copy, with one line for all items that are left out for the same
   * reason.
   */
  static void printLeftOut(List<Note> notes, Output out) {
    Map<String, List<String>> subjects = new LinkedHashMap<>();
    notes.forEach(
        it -> subjects.computeIfAbsent(it.sentence(), _ -> new ArrayList<>()).add(it.subject()));
    subjects.forEach((sentence, names) ->
        out.line(
            "Left out: "
                + (names.contains("") ? "" : Amounts.abbreviatedList(names) + ": ")
                + sentence));
  }
}
