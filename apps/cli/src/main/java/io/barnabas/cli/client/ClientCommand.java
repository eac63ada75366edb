package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.PerName;
import io.barnabas.admin.client.Reports;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.WorkNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TimeoutException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of all commands that talk to a cluster. */
public abstract class ClientCommand implements Callable<Integer> {
  @Mixin private ClientFactory cluster = new ClientFactory();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  protected abstract void run(ClientFactory cluster, Output out);

  /** The exit code of the process after {@link #run} has returned. */
  protected int exitCode() {
    return 0;
  }

  /** Whether the command may be silent because it waits for a person or for new records. */
  protected boolean waitsForInput() {
    return false;
  }

  @Override
  public final Integer call() {
    Output out = new Output(System.out, json);
    Runnable endNotices = waitsForInput() ? () -> {} : WorkNotice.startOnTerminal(out);
    try {
      cluster.file().warnings().forEach(out::warn);
      run(cluster, out);
    } catch (TimeoutException | AdminException e) {
      // A request to a node whose TLS or SASL handshake fails only times out, so print the real
      // reason.
      cluster.failedHandshakes().forEach(out::warn);
      throw e;
    } finally {
      endNotices.run();
      out.flush();
    }
    return exitCode();
  }

  /**
   * Awaits and prints the result for each name. With {@code --json}, the successful results are
   * printed as one array, even if some names fail.
   */
  protected static <T> void showEach(
      List<String> names, Outcomes<T> views, Consumer<T> forPeople, Output out) {
    List<T> all = new ArrayList<>();
    Consumer<T> show = out.isJson() ? all::add : forPeople;
    PerName.run(names, name -> show.accept(views.await(name)), () -> out.show(all, () -> {}));
  }

  /** A command that needs both an admin client and a client for the nodes' diagnostic reports. */
  public abstract static class WithReports extends ClientCommand {
    protected abstract void run(Admin admin, Reports reports, Output out);

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin();
          Reports reports = cluster.reports()) {
        run(admin, reports, out);
      }
    }
  }

  public abstract static class WithAdmin extends ClientCommand {
    protected abstract void run(Admin admin, Output out);

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin()) {
        run(admin, out);
      }
    }
  }
}
