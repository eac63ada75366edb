package io.barnabas.diagnostics;

import io.barnabas.api.Feature;
import io.barnabas.api.Route;
import java.util.List;

/** Answers queries about this node. It serves no API of its own. */
public record DiagnosticsFeature() implements Feature {
  @Override
  public List<Route<?>> routes() {
    return List.of();
  }
}
