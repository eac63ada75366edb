package io.barnabas.security.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.net.Call;
import io.barnabas.security.commands.AlterScramCredentials;
import io.barnabas.security.commands.AlterScramCredentials.Secret;
import io.barnabas.security.commands.AlterScramCredentials.Upsertion;
import io.barnabas.security.commands.AlterScramCredentials.UserResult;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Sets and removes the credentials of users that authenticate with SCRAM.
 *
 * <p>Version 0.
 */
final class AlterUserScramCredentialsHandler extends Handler<AlterUserScramCredentialsRequestData> {
  private final MetadataWriter writer;

  AlterUserScramCredentialsHandler(MetadataWriter writer) {
    super(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0);
    this.writer = writer;
  }

  @Override
  public void handle(AlterUserScramCredentialsRequestData request, Call call) {
    List<Upsertion> upsertions =
        request.upsertions().stream().map(AlterUserScramCredentialsHandler::upsertion).toList();
    List<ScramUser> deletions =
        request.deletions().stream().map(d -> user(d.name(), d.mechanism())).toList();
    Futures.respond(
        call,
        writer.submit(new AlterScramCredentials(upsertions, deletions)),
        AlterUserScramCredentialsHandler::toResponse,
        error ->
            toResponse(
                Stream.concat(deletions.stream(), upsertions.stream().map(Upsertion::user))
                    .map(ScramUser::name)
                    .distinct()
                    .map(name -> new UserResult(name, error, Optional.of(error.message())))
                    .toList()));
  }

  private static Upsertion upsertion(
      AlterUserScramCredentialsRequestData.ScramCredentialUpsertion upsertion) {
    return new Upsertion(
        user(upsertion.name(), upsertion.mechanism()),
        upsertion.iterations(),
        new Secret(upsertion.salt()),
        new Secret(upsertion.saltedPassword()));
  }

  private static ScramUser user(String name, byte mechanism) {
    return new ScramUser(name, ScramMechanism.fromType(mechanism));
  }

  private static AlterUserScramCredentialsResponseData toResponse(List<UserResult> results) {
    return new AlterUserScramCredentialsResponseData()
        .setResults(
            results.stream()
                .map(result ->
                    new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                        .setUser(result.user())
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.message().orElse(null)))
                .toList());
  }
}
