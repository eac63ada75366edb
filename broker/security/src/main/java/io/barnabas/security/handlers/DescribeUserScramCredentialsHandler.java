package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.security.credentials.UserRole;
import io.barnabas.security.settings.SecuritySettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Lists the users that have credentials, with their mechanisms. Never shows the credentials.
 *
 * <p>Version 0.
 */
final class DescribeUserScramCredentialsHandler
    extends Handler<DescribeUserScramCredentialsRequestData> {
  private final Supplier<ClusterImage> images;
  private final SecuritySettings settings;

  DescribeUserScramCredentialsHandler(Supplier<ClusterImage> images, SecuritySettings settings) {
    super(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0);
    this.images = images;
    this.settings = settings;
  }

  @Override
  public void handle(DescribeUserScramCredentialsRequestData request, Call call) {
    Map<String, List<CredentialInfo>> known = credentialsByUser(images.get());
    List<UserName> asked = request.users();
    Collection<String> users = known.keySet();
    Set<String> repeated = new HashSet<>();
    if (asked != null && !asked.isEmpty()) {
      Set<String> names = new LinkedHashSet<>();
      asked.stream().map(UserName::name).filter(n -> !names.add(n)).forEach(repeated::add);
      users = names;
    }
    List<DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult> results =
        new ArrayList<>();
    for (String user : users) {
      DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult result =
          new DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult()
              .setUser(user);
      List<CredentialInfo> credentials = known.get(user);
      if (repeated.contains(user)) {
        result
            .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
            .setErrorMessage(
                "Cannot describe SCRAM credentials for the same user twice in a single request: "
                    + user);
      } else if (credentials == null) {
        result
            .setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
            .setErrorMessage("Attempt to describe a user credential that does not exist: " + user);
      } else {
        result.setCredentialInfos(credentials);
        if (ExpireDelegationTokenHandler.isOperatorTool(call)) {
          addRoles(result, user, call);
        }
      }
      results.add(result);
    }
    call.respond(new DescribeUserScramCredentialsResponseData().setResults(results));
  }

  private void addRoles(Message result, String user, Call call) {

    String principal = "User:" + user;
    if (settings
        .nodesUser()
        .filter(own ->
            own.userName().equals(Optional.of(user)) && ScramMechanism.isScram(own.mechanism()))
        .isPresent()) {
      UserRole.NODE.addTo(result);
    }
    if (settings.authorizer().superUsers().contains(principal)) {
      UserRole.SUPER_USER.addTo(result);
    }
    if (call.client().principal().toString().equals(principal)) {
      UserRole.CALLER.addTo(result);
    }
  }

  private static Map<String, List<CredentialInfo>> credentialsByUser(ClusterImage image) {
    Map<String, List<CredentialInfo>> known = new TreeMap<>();
    image
        .security()
        .scramCredentials()
        .forEach((user, credential) ->
            known
                .computeIfAbsent(user.name(), name -> new ArrayList<>())
                .add(
                    new CredentialInfo()
                        .setMechanism(user.mechanism().type())
                        .setIterations(credential.iterations())));
    return known;
  }
}
