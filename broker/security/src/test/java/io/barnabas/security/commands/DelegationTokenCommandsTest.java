package io.barnabas.security.commands;

import static io.barnabas.security.commands.CreateDelegationToken.MAX_NAME_BYTES;
import static io.barnabas.security.commands.CreateDelegationToken.MAX_RENEWERS;
import static io.barnabas.security.commands.CreateDelegationToken.MAX_TOKENS_OF_REQUESTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Images;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.ImageDigest;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.UpdateFeatures;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.junit.jupiter.api.Test;

class DelegationTokenCommandsTest {
  private static final String ID = "one";

  private final ClusterImage old = Images.ofBrokers(1);
  private final ClusterImage bootstrapped =
      old.apply(Features.bootstrapRecords(old))
          .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1)));

  /** Has a token from the time 1,000 that ends at 1,100, and at 1,500 at the latest. */
  private final ClusterImage image = after(bootstrapped, create(ID, 100, 500), 1_000);

  private static CreateDelegationToken create(String id, long periodMs, long lifetimeMs) {
    return new CreateDelegationToken(
        id, "owner", "requester", List.of("renewer"), periodMs, lifetimeMs);
  }

  private static CreateDelegationToken createBy(String user, List<String> renewers) {
    return new CreateDelegationToken("new", user, user, renewers, 1, 1);
  }

  private static Command<Long> renew(String user, long periodMs) {
    return new RenewDelegationToken(ID, user, periodMs);
  }

  private static Command<Long> expire(String user, long periodMs) {
    return new ExpireDelegationToken(ID, user, false, periodMs);
  }

  private static ClusterImage after(ClusterImage before, Command<?> command, long nowMs) {
    return before.apply(command.decide(before, nowMs).records());
  }

  private static void assertRefused(ClusterImage on, Command<?> command, long nowMs, Errors error) {
    assertThatThrownBy(() -> command.decide(on, nowMs)).isInstanceOf(error.exception().getClass());
  }

  private static DelegationTokenImage token(long expiryMs, long maxMs) {
    return new DelegationTokenImage(
        "owner", "requester", List.of("renewer"), 1_000, expiryMs, maxMs);
  }

  @Test
  void aNewTokenEndsAfterItsPeriodOrItsLifetime() {
    assertThat(image.security().delegationTokens()).containsEntry(ID, token(1_100, 1_500));
    assertThat(create(ID, 100, 50).decide(bootstrapped, 1_000).response())
        .isEqualTo(token(1_050, 1_050));
    assertThat(create(ID, Long.MAX_VALUE, Long.MAX_VALUE).decide(bootstrapped, 1_000).response())
        .isEqualTo(token(Long.MAX_VALUE, Long.MAX_VALUE));
  }

  @Test
  void aRenewalCountsFromNowAndEndsWithTheLifetime() {
    assertThat(after(image, renew("owner", 100), 1_099).security().delegationTokens())
        .containsEntry(ID, token(1_199, 1_500));
    assertThat(renew("renewer", Long.MAX_VALUE).decide(image, 1_050).response()).isEqualTo(1_500);
    assertRefused(image, renew("owner", 100), 1_100, Errors.DELEGATION_TOKEN_EXPIRED);
  }

  @Test
  void aTokenEndsAtOnceOrAfterAPeriod() {
    assertThat(after(image, expire("owner", -1), 1_050).security().delegationTokens()).isEmpty();
    assertThat(after(image, expire("owner", -1), 9_000).security().delegationTokens()).isEmpty();
    assertThat(after(image, expire("renewer", 5), 1_050).security().delegationTokens())
        .containsEntry(ID, token(1_055, 1_500));
    assertThat(expire("owner", Long.MAX_VALUE).decide(image, 1_050).response()).isEqualTo(1_500);
    assertRefused(image, expire("owner", 100), 1_100, Errors.DELEGATION_TOKEN_EXPIRED);
  }

  @Test
  void onlyTheOwnerAndTheRenewersChangeAToken() {
    for (String user : List.of("requester", "stranger")) {
      for (Command<?> command : List.of(renew(user, 1), expire(user, 1), expire(user, -1))) {
        assertRefused(image, command, 1_000, Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
      }
    }
  }

  @Test
  void anotherIdFindsNoToken() {
    Errors error = Errors.DELEGATION_TOKEN_NOT_FOUND;
    assertRefused(image, new RenewDelegationToken("two", "owner", 1), 1_000, error);
    assertRefused(image, new ExpireDelegationToken("two", "owner", false, -1), 1_000, error);
  }

  @Test
  void onlyExpiredTokensAreRemoved() {
    ClusterImage two = after(image, create("two", 101, 500), 1_000);
    assertThat(new RemoveExpiredTokens().decide(two, 1_099).records()).isEmpty();
    assertThat(after(two, new RemoveExpiredTokens(), 1_100).security().delegationTokens())
        .containsOnlyKeys("two");
  }

  @Test
  void theSizeOfATokenIsLimited() {
    List<String> most = Collections.nCopies(MAX_RENEWERS, "r");
    assertThat(createBy("u", most).decide(image, 0).records()).hasSize(1);
    assertRefused(
        image,
        createBy("u", Collections.nCopies(MAX_RENEWERS + 1, "r")),
        0,
        Errors.INVALID_REQUEST);
    String longest = "ä".repeat(MAX_NAME_BYTES / 2 - 1);
    assertThat(createBy("u", List.of(longest)).decide(image, 0).records()).hasSize(1);
    assertRefused(image, createBy("u", List.of(longest, "r")), 0, Errors.INVALID_REQUEST);
    List<String> ofProtocol = Collections.nCopies(MAX_RENEWERS, "r".repeat(Short.MAX_VALUE));
    assertRefused(image, createBy("u", ofProtocol), 0, Errors.INVALID_REQUEST);
  }

  @Test
  void theNumberOfTokensIsLimitedForARequesterAndForTheCluster() {
    ClusterImage some = bootstrapped.apply(allTokensOf("a"));
    assertRefused(some, createBy("a", List.of()), 0, Errors.POLICY_VIOLATION);
    assertThat(createBy("owner", List.of()).decide(some, 0).records()).hasSize(1);
    for (int i = 1; i < CreateDelegationToken.MAX_TOKENS / MAX_TOKENS_OF_REQUESTER; i++) {
      some = some.apply(allTokensOf(i + "b"));
    }
    assertRefused(some, createBy("c", List.of()), 0, Errors.POLICY_VIOLATION);
  }

  @Test
  void theResponseWithAllTokensOfARequesterIsSmall() {
    KafkaPrincipal user =
        new KafkaPrincipal(
            KafkaPrincipal.USER_TYPE, "u".repeat(MAX_NAME_BYTES / (MAX_RENEWERS + 2) + 1));
    TokenInformation about =
        new TokenInformation(
            Uuid.ONE_UUID.toString(), user, user, Collections.nCopies(MAX_RENEWERS, user), 0, 0, 0);
    List<DelegationToken> all =
        Collections.nCopies(MAX_TOKENS_OF_REQUESTER, new DelegationToken(about, new byte[64]));
    short version = 3;
    assertThat(
            new DescribeDelegationTokenResponse(version, 0, Errors.NONE, all)
                .data()
                .size(new ObjectSerializationCache(), version))
        .isLessThan(1_000_000);
  }

  @Test
  void anOperatorRemovesAnyTokenButSetsNoOtherEnd() {
    Command<Long> atOnce = new ExpireDelegationToken(ID, "stranger", true, -1);
    assertThat(after(image, atOnce, 1_050).security().delegationTokens()).isEmpty();
    Command<Long> later = new ExpireDelegationToken(ID, "stranger", true, 400);
    assertRefused(image, later, 1_050, Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
  }

  private static List<MetadataRecord> allTokensOf(String user) {
    DelegationTokenImage token = new DelegationTokenImage("owner", user, List.of(), 0, 1, 1);
    return IntStream.range(0, MAX_TOKENS_OF_REQUESTER)
        .<MetadataRecord>mapToObj(
            i -> new MetadataRecord.DelegationTokenChanged(user + i, Optional.of(token)))
        .toList();
  }

  @Test
  void tokensWaitForTheirLevel() {
    assertRefused(old, create(ID, 1, 1), 0, Errors.UNSUPPORTED_VERSION);
  }

  /** The metadata log may still have the token's records. */
  @Test
  void theReleaseIsNotLeftAfterATokenEvenIfThatIsGone() {
    ClusterImage without =
        ImageCodec.decode(ImageCodec.encode(after(image, expire("owner", -1), 0)));
    UpdateFeatures down =
        new UpdateFeatures(
            1,
            List.of(
                new UpdateFeatures.Update(Features.RELEASE, (short) 0, UpgradeType.SAFE_DOWNGRADE)),
            false);
    assertThat(down.decide(bootstrapped, 0).response().error()).isEqualTo(Errors.NONE);
    assertThat(down.decide(without, 0).response().message().orElseThrow())
        .contains("The cluster has had delegation tokens");
  }

  @Test
  void snapshotsAndDigestsHaveTheTokens() {
    ClusterImage two = after(image, create("two", 1, 2), 1_000);
    ClusterImage renewed = after(two, renew("owner", 100), 1_050);
    ClusterImage none = after(renewed, new RemoveExpiredTokens(), 9_000);
    List<ClusterImage> images = List.of(bootstrapped, image, two, renewed, none);
    assertThat(images).extracting(ClusterImage::digest).doesNotHaveDuplicates();
    for (ClusterImage each : images) {
      assertThat(each.digest()).isEqualTo(ImageDigest.of(each));
      assertThat(ImageCodec.decode(ImageCodec.encode(each))).isEqualTo(each);
    }
  }
}
