package io.barnabas.tiering.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.tiering.state.StoreVotes.Vote;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreVotesTest {
  private final StoreVotes votes = new StoreVotes();

  private static BrokerImage broker(int id, long epoch, boolean isFenced) {
    return new BrokerImage(
        id,
        epoch,
        Uuid.ONE_UUID,
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        isFenced,
        false,
        false,
        List.of(),
        List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "SAME, SAME, false",
    "SAME, OTHER, false",
    "OTHER, OTHER, true",
    "ABSTAINS, OTHER, true",
    "ABSTAINS, ABSTAINS, false"
  })
  void onlyTheStoreOfAMajorityIsUsed(Vote second, Vote third, boolean isOutvoted) {
    votes.count(broker(2, 1, false), second);
    votes.count(broker(3, 2, false), third);

    assertThat(votes.isOutvoted()).isEqualTo(isOutvoted);
  }

  @Test
  void aBrokerIsAskedAgainAfterItsRestartAndWhileItDissents() {
    BrokerImage agreeing = broker(2, 1, false);
    BrokerImage dissenting = broker(3, 2, false);
    BrokerImage restarted = broker(2, 3, false);
    votes.count(agreeing, Vote.SAME);
    votes.count(dissenting, Vote.OTHER);

    assertThat(votes.brokersToAsk(List.of(agreeing, dissenting))).containsExactly(dissenting);
    assertThat(votes.brokersToAsk(List.of(restarted, dissenting)))
        .containsExactly(restarted, dissenting);
  }

  @Test
  void aDissentEndsWhenItsBrokerIsFenced() {
    BrokerImage running = broker(2, 1, false);
    votes.count(running, Vote.OTHER);

    assertThat(votes.brokersToAsk(List.of(broker(2, 1, true)))).isEmpty();
    assertThat(votes.isOutvoted()).isFalse();
    assertThat(votes.brokersToAsk(List.of(running))).containsExactly(running);
  }

  @Test
  void aConfirmationStandsUntilItsBrokerIsUnregistered() {
    votes.count(broker(2, 1, false), Vote.SAME);

    assertThat(votes.brokersToAsk(List.of(broker(2, 1, true)))).isEmpty();
    assertThat(votes.isConfirmed()).isTrue();
    assertThat(votes.brokersToAsk(List.of())).isEmpty();
    assertThat(votes.isConfirmed()).isFalse();
  }
}
