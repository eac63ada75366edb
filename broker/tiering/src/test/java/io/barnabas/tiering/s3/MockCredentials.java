package io.barnabas.tiering.s3;

import static io.barnabas.tiering.s3.MockServer.respond;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/**
 * Points the SDK's files and credential services at a directory and a mock. Each source has its own
 * name as its key id. System properties override the machine's environment.
 */
final class MockCredentials implements AutoCloseable {
  private static final String JSON =
      """
      {"AccessKeyId": "%s", "SecretAccessKey": "s", "Token": "t",
       "Expiration": "2200-01-01T00:00:00Z"}
      """;
  private static final String XML =
      """
      <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>web-identity</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
        <SessionToken>t</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """;

  private final Properties before = (Properties) System.getProperties().clone();
  private final MockServer server = new MockServer(this::serve);
  private final Path profiles;
  private volatile boolean refuses;

  MockCredentials(Path directory) throws IOException {
    profiles = directory.resolve("credentials");
    setProfile("aws_access_key_id=profile\naws_secret_access_key=s");
    Map.of(
            ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE,
            profiles,
            ProfileFileSystemSetting.AWS_CONFIG_FILE,
            directory.resolve("config"),
            ProfileFileSystemSetting.AWS_PROFILE,
            "test",
            SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT,
            server.url() + "/instance",
            SdkSystemSetting.AWS_EC2_METADATA_DISABLED,
            false,
            SdkSystemSetting.AWS_CONTAINER_SERVICE_ENDPOINT,
            server.url(),
            SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,
            "/container",
            SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE,
            Files.writeString(directory.resolve("token"), "token"),
            SdkSystemSetting.AWS_ROLE_ARN,
            "arn:aws:iam::000000000000:role/test",
            // A client that obeyed this would ask the mock for the instance's region.
            SdkSystemSetting.AWS_DEFAULTS_MODE,
            "auto")
        .forEach((setting, value) -> System.setProperty(setting.property(), value.toString()));
    System.setProperty("aws.ignoreConfiguredEndpointUrls", "false");
    System.setProperty("aws.endpointUrlSts", server.url());
  }

  void setProfile(String lines) throws IOException {
    Files.writeString(profiles, "[test]\n" + lines);
  }

  void refuse() {
    refuses = true;
  }

  /** The sources that have received a request. */
  List<String> asked() {
    return server.requests().stream().map(MockCredentials::source).distinct().toList();
  }

  private static String source(HttpExchange request) {
    String folder = request.getRequestURI().getPath().split("/", -1)[1];
    return folder.isEmpty() ? "web-identity" : folder;
  }

  private void serve(HttpExchange request) throws IOException {
    String body =
        switch (source(request)) {
          case "web-identity" -> XML;
          case "container" -> JSON.formatted("container");
          default ->
              request.getRequestURI().getPath().endsWith("/role")
                  ? JSON.formatted("instance")
                  : "role";
        };
    (refuses ? respond(403, "") : respond(200, body)).handle(request);
  }

  @Override
  public void close() {
    System.setProperties(before);
    server.close();
  }
}
