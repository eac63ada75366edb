package io.barnabas.chaos.secured;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.AuthenticationWatch;
import io.barnabas.chaos.check.Findings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Lets the cluster refuse two clients before the run, and expects the checker to notice both.
 * Without this, a run would also pass if the nodes enforced nothing or the checker saw nothing.
 */
final class Rehearsal {
  private final SecuredSetup setup;
  private final String bootstrapServers;

  Rehearsal(SecuredSetup setup, String bootstrapServers) {
    this.setup = setup;
    this.bootstrapServers = bootstrapServers;
  }

  /** Fails if a refusal does not come or is not noticed. */
  void run() throws IOException, InterruptedException {
    expectCutOff("a wrong password", new Password(User.OPERATOR));
    expectCutOff("a missing ACL", setup.password(User.WRITER));
  }

  private void expectCutOff(String reason, Password password)
      throws IOException, InterruptedException {
    Findings findings = new Findings();
    AuthenticationWatch watch = new AuthenticationWatch(reason, findings, () -> 0);
    Map<String, Object> settings =
        setup.clientSettings(
            new ClientAuthentications(password, watch, new ClientAuthentications.Totals()));
    settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
    String outcome = "it created a topic";
    try (Admin admin = Admin.create(settings)) {
      admin.createTopics(List.of(new NewTopic("forbidden", 1, (short) 1))).all().get();
    } catch (ExecutionException e) {
      AuthenticationWatch.told(reason, e, findings);
      outcome = e.toString();
    }
    if (findings.count(AnomalyKind.CUT_OFF) == 0) {
      throw new IOException("A client with %s was not cut off: %s".formatted(reason, outcome));
    }
  }
}
