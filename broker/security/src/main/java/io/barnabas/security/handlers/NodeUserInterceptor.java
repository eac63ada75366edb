package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.security.settings.SecuritySettings;
import java.util.ArrayList;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Refuses to delete the SCRAM credential with which this node authenticates at other nodes. It runs
 * on the node that receives the request, because a dedicated controller may use another user.
 * {@code barnabas users delete} and the console have a guard of their own, so they pass.
 */
final class NodeUserInterceptor extends Handler<AlterUserScramCredentialsRequestData> {
  private final SecuritySettings settings;
  private final ApiHandler<AlterUserScramCredentialsRequestData> next;

  NodeUserInterceptor(
      SecuritySettings settings, ApiHandler<AlterUserScramCredentialsRequestData> next) {
    super(next);
    this.settings = settings;
    this.next = next;
  }

  @Override
  public void handle(AlterUserScramCredentialsRequestData request, Call call) {
    Optional<String> needed =
        request.deletions().stream()
            .filter(this::deletesNodeCredential)
            .map(ScramCredentialDeletion::name)
            .findFirst();
    if (needed.isEmpty() || ExpireDelegationTokenHandler.isOperatorTool(call)) {
      next.handle(request, call);
      return;
    }
    String user = needed.get();
    AlterUserScramCredentialsRequestData others = request.duplicate();
    others.deletions().removeIf(each -> each.name().equals(user));
    others.upsertions().removeIf(each -> each.name().equals(user));
    next.handle(
        others, new InterceptedCall(call, response -> call.respond(withRefusal(response, user))));
  }

  private boolean deletesNodeCredential(ScramCredentialDeletion deletion) {
    String mechanism = ScramMechanism.fromType(deletion.mechanism()).mechanismName();
    return settings
        .nodesUser()
        .filter(own -> own.userName().equals(Optional.of(deletion.name())))
        .filter(own -> own.mechanism().equals(mechanism))
        .isPresent();
  }

  private static ApiMessage withRefusal(ApiMessage response, String user) {
    var others = (AlterUserScramCredentialsResponseData) response;
    var results = new ArrayList<>(others.results());
    results.add(
        new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
            .setUser(user)
            .setErrorCode(Errors.POLICY_VIOLATION.code())
            .setErrorMessage(
                "The nodes authenticate with this credential, and cannot connect to each other"
                    + " without it. To delete it anyway, use 'barnabas users delete --force'."));
    return others.setResults(results);
  }
}
