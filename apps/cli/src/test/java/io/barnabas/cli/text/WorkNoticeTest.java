package io.barnabas.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Signal;
import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkNoticeTest {
  private final Signal ended = new Signal(RealWorld.create());
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final WorkNotice notice =
      new WorkNotice(ended, new PrintStream(err, true, UTF_8), Duration.ZERO);
  private final Output out = new Output(OutputStream.nullOutputStream(), false);

  private List<String> notices() {
    return err.toString(UTF_8).lines().toList();
  }

  @Test
  void theNoticesEndWithTheFirstOutput() {
    notice.repeatUntil(() -> {
      if (notices().size() == 2) {
        out.line("TOPIC");
      }
      return out.hasPrinted();
    });

    assertThat(notices()).hasSize(2).containsOnly("Still working after 0 s.");
  }

  @Test
  void aCommandThatHasEndedGetsNone() {
    ended.close();
    notice.repeatUntil(out::hasPrinted);

    assertThat(notices()).isEmpty();
  }
}
