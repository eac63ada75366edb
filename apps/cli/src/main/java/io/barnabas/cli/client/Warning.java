package io.barnabas.cli.client;

import io.barnabas.admin.json.Json;
import io.barnabas.cli.text.Output;
import java.util.Map;

/** Warnings of a command that goes on. */
final class Warning {
  private Warning() {}

  /** Prints to standard error, as JSON if the output is. */
  static void print(Output out, String sentence) {
    System.err.println(out.isJson() ? Json.of(Map.of("warning", sentence)) : sentence);
  }
}
