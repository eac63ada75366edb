package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.NodeCatalog;
import io.barnabas.world.tasks.BackgroundTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The page lists the tasks of the code; {@code -Ddocs.rewrite=true} writes its table. */
class BackgroundTasksDocTest {
  private static final Path PAGE = Path.of("../../docs/reference/background-tasks.md");
  private static final String MARK = "writes the rest of this page. -->\n";

  @Test
  void theTableIsThatOfTheCode() throws IOException {
    String page = Files.readString(PAGE);
    StringBuilder wanted = new StringBuilder(page.substring(0, page.indexOf(MARK) + MARK.length()));
    wanted.append("\n| task | what it does | while it fails |\n| --- | --- | --- |\n");
    for (BackgroundTask task : NodeCatalog.TASKS) {
      wanted.append("| `%s` | %s | %s |\n".formatted(task, task.duty(), task.consequence()));
    }
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(PAGE).content().isEqualTo(wanted.toString());
  }
}
