package io.barnabas.tiering.s3;

import java.util.Map;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * Builds the SDK's clients. Each gets its region, credentials and defaults mode explicitly, because
 * the SDK's own search for any of them can end at the instance metadata service.
 */
final class AwsClients {
  private AwsClients() {}

  /**
   * Builds the S3 client. It sends plain bodies without the SDK's checksums, which several
   * compatible stores refuse. It does not send {@code Expect: 100-continue}, because the JDK would
   * drop the reason of a refusal, and wait for stores that ignore the header.
   */
  static S3Client s3(S3Options options, SdkHttpClient http) {
    S3ClientBuilder builder =
        configureExplicitly(S3Client.builder(), options, credentials(options, http))
            .httpClient(http)
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                service -> service.chunkedEncodingEnabled(false).expectContinueEnabled(false));
    options
        .endpoint()
        .ifPresent(url -> builder.endpointOverride(url).forcePathStyle(options.isPathStyle()));
    return builder.build();
  }

  private static <B extends AwsClientBuilder<B, ?>> B configureExplicitly(
      B builder, S3Options options, AwsCredentialsProvider credentials) {
    return builder
        .region(Region.of(options.region()))
        .defaultsMode(DefaultsMode.STANDARD)
        .credentialsProvider(credentials)
        .overrideConfiguration(client ->
            client
                .defaultProfileFile(noProfiles())
                .retryStrategy(AwsRetryStrategy.standardRetryStrategy()));
  }

  private static AwsCredentialsProvider credentials(S3Options options, SdkHttpClient http) {
    return switch (options.credentials()) {
      case "environment" -> EnvironmentVariableCredentialsProvider.create();
      case "profile" -> AwsClients::keysOfProfile;
      case "web-identity" ->
          StsWebIdentityTokenFileCredentialsProvider.builder()
              .stsClient(
                  configureExplicitly(
                          StsClient.builder(), options, AnonymousCredentialsProvider.create())
                      .httpClient(http)
                      .build())
              .build();
      case "container" -> ContainerCredentialsProvider.builder().build();
      case "instance" ->
          InstanceProfileCredentialsProvider.builder().profileFile(noProfiles()).build();
      default -> throw new IllegalArgumentException("no such source: " + options.credentials());
    };
  }

  /**
   * Reads the access keys from the AWS profile files. It runs for each request, so rotated keys
   * take effect. The SDK's provider is not used, because it follows a profile to other sources and
   * runs programs.
   */
  private static AwsCredentials keysOfProfile() {
    String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    Map<String, String> profile =
        ProfileFile.defaultProfileFile().profile(name).map(Profile::properties).orElse(Map.of());
    String id = profile.get("aws_access_key_id");
    String secret = profile.get("aws_secret_access_key");
    String token = profile.get("aws_session_token");
    if (id == null || secret == null) {
      throw SdkClientException.create(
          "the profile %s needs aws_access_key_id and aws_secret_access_key".formatted(name));
    }
    return token == null
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  private static ProfileFile noProfiles() {
    return ProfileFile.aggregator().build();
  }
}
