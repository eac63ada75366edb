package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStatus;
import java.util.List;
import java.util.function.UnaryOperator;

/** Changes a mirror's status, and returns the new one. */
public record ChangeMirrorStatus(String mirror, UnaryOperator<MirrorStatus> change)
    implements Command<MirrorStatus> {
  @Override
  public Decision<MirrorStatus> decide(ClusterImage image, long nowMs) {
    MirrorStatus before = image.mirrors().status(mirror);
    MirrorStatus after = change.apply(before);
    return new Decision<>(
        after.equals(before) ? List.of() : List.of(MirrorChange.of(mirror, after).record()), after);
  }
}
