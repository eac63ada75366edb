package io.barnabas.quorum.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Claim;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Comparison;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.storage.CommittedEntry;
import io.barnabas.quorum.ratis.storage.Generation;
import io.barnabas.quorum.ratis.storage.LogEnd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MembershipMessageTest {
  private static final MembershipQuery HERE =
      new MembershipQuery(
          Kind.HERE,
          Optional.of(new UUID(1, 2)),
          new QuorumMember(3, new UUID(4, 5), "host", 6),
          false);

  private static final MembershipStatus STANDING =
      new MembershipStatus(new Generation(3, new UUID(7, 8)), false, true, List.of(2));

  @Test
  void aRequestIsReadAsItWasWritten() throws IOException {
    assertThat(MembershipMessage.decodeQuery(MembershipMessage.encode(HERE))).isEqualTo(HERE);
  }

  /** Earlier releases stop reading where the message ends without them. */
  @Test
  void aClaimAndItsComparisonAreAppended() throws IOException {
    for (OptionalInt checksum : List.of(OptionalInt.empty(), OptionalInt.of(-9))) {
      MembershipQuery query = HERE.withClaim(new Claim(new CommittedEntry(7, 8, checksum), true));
      byte[] bytes = MembershipMessage.encode(query);
      assertThat(bytes).startsWith(MembershipMessage.encode(HERE));
      assertThat(MembershipMessage.decodeQuery(bytes)).isEqualTo(query);
    }
    Response plain = response(Optional.of(STANDING));
    for (Comparison comparison : Comparison.values()) {
      byte[] bytes = MembershipMessage.encode(plain.withComparison(comparison));
      assertThat(bytes).startsWith(MembershipMessage.encode(plain));
      assertThat(MembershipMessage.decodeResponse(bytes))
          .isEqualTo(plain.withComparison(comparison));
    }
  }

  /** As while nodes of two releases belong to one cluster. */
  @Test
  void aLaterReleasesRequestIsRefused() {
    String bytes = new String(MembershipMessage.encode(HERE), StandardCharsets.ISO_8859_1);
    byte[] later = bytes.replace("HERE", "LATE").getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> MembershipMessage.decodeQuery(later))
        .isInstanceOf(IOException.class)
        .hasMessage("Unknown request LATE");
  }

  @Test
  void aResponseSaysWhichBootstrapANodeIsFrom() throws IOException {
    Response response = response(Optional.of(STANDING));
    assertThat(MembershipMessage.decodeResponse(MembershipMessage.encode(response)))
        .isEqualTo(response);
    assertThat(
            MembershipMessage.decodeResponse(MembershipMessage.encode(response(Optional.empty()))))
        .isEqualTo(response(Optional.empty()));
  }

  /** Release 0.1 ends its messages before that, and does not read on in those of later ones. */
  @Test
  void messagesOfTheFirstReleaseBelongToTheFirstGeneration() throws IOException {
    byte[] query = MembershipMessage.encode(HERE);
    int generation = 1 + Integer.BYTES + 2 * Long.BYTES;
    assertThat(MembershipMessage.decodeQuery(Arrays.copyOf(query, query.length - generation - 1)))
        .isEqualTo(HERE);
    byte[] response = MembershipMessage.encode(response(Optional.of(STANDING)));
    int standing = generation + 2 + 2 * Integer.BYTES;
    assertThat(
            MembershipMessage.decodeResponse(Arrays.copyOf(response, response.length - standing)))
        .isEqualTo(response(Optional.of(MembershipStatus.assumedForOldRelease(new UUID(1, 2)))));
  }

  private static Response response(Optional<MembershipStatus> standing) {
    return new Response(
        Optional.of(new UUID(1, 2)),
        HERE.member(),
        true,
        new LogEnd(4, 5),
        List.of(HERE.member()),
        List.of(),
        "no",
        standing,
        Comparison.NONE);
  }
}
