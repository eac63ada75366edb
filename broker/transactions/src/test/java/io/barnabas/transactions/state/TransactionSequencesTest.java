package io.barnabas.transactions.state;

import static io.barnabas.transactions.state.TransactionDriver.ID;
import static io.barnabas.transactions.state.TransactionDriver.TIMEOUT_MS;
import static io.barnabas.transactions.state.TransactionDriver.partitions;
import static io.barnabas.transactions.state.TransactionDriver.producer;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Producer;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random requests of several clients with one transactional id, of which some responses are lost,
 * with time-outs and new coordinators in between, where the epochs of a producer are nearly used
 * up.
 */
class TransactionSequencesTest {
  private static final int STEPS = 400;
  private static final int MAX_CLIENTS = 3;

  /** A client as it sees itself. */
  private static final class Client {
    private final int version;
    private Producer producer;
    private boolean isFenced;

    /** An end whose response was lost, which it repeats. */
    private Optional<Boolean> lost = Optional.empty();

    Client(int version, Producer producer) {
      this.version = version;
      this.producer = producer;
    }
  }

  private final TransactionDriver driver = new TransactionDriver();
  private final List<Client> clients = new ArrayList<>();
  private final Map<Producer, Client> owners = new HashMap<>();
  private final Map<Producer, Long> markers = new HashMap<>();

  static LongStream seeds() {
    return Seeds.atLeast(200).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void fencedClientsChangeNothingAndNoMarkerIsOfTwoTransactions(long seed) {
    Random random = new Random(seed);
    driver.store(
        Transaction.initialised(
            ID,
            producer(99, Transaction.LAST_EPOCH - random.nextInt(20)),
            Optional.empty(),
            TIMEOUT_MS,
            driver.nowMs()));
    for (int step = 0; step < STEPS; step++) {
      switch (random.nextInt(12)) {
        case 0 -> start(random.nextInt(2) * 2);
        case 1 -> driver.advance(random.nextInt(2 * TIMEOUT_MS));
        case 2 -> driver.failOver();
        case 3, 4, 5 -> mark(random);
        default -> {
          if (!clients.isEmpty()) {
            act(clients.get(random.nextInt(clients.size())), random);
          }
        }
      }
      checkMarkers();
      driver.advance(1);
    }
  }

  /** A new client fences those before it. */
  private void start(int version) {
    long waiter =
        driver.begin(TransactionDriver.initialise(Optional.empty(), driver.newProducerId()));
    Optional<ProducerResult> response = driver.response(waiter, ProducerResult.class);
    if (response.isPresent() && response.get().error() == Errors.NONE) {
      clients.forEach(client -> client.isFenced = true);
      Client client = new Client(version, response.get().producer());
      clients.add(client);
      take(client, response.get().producer());
      if (clients.size() > MAX_CLIENTS) {
        clients.removeFirst();
      }
    }
  }

  private void take(Client client, Producer producer) {
    assertThat(producer.epoch()).isBetween((short) 0, Transaction.LAST_EPOCH);
    assertThat(owners.getOrDefault(producer, client)).as("%s", producer).isSameAs(client);
    owners.put(producer, client);
    client.producer = producer;
  }

  private void act(Client client, Random random) {
    int what = random.nextInt(6);
    if (client.lost.isPresent()) {
      end(client, client.lost.get(), false);
    } else if (what == 0) {
      resume(client);
    } else if (what < 4) {
      long waiter =
          driver.begin(TransactionDriver.add(client.producer, client.version, random.nextInt(3)));
      driver
          .response(waiter, PartitionsResult.class)
          .ifPresent(response -> checkFenced(client, response.error()));
    } else {
      end(client, random.nextBoolean(), random.nextInt(4) == 0);
    }
  }

  /** A client goes on from what it has, as after an error. */
  private void resume(Client client) {
    long waiter =
        driver.begin(
            TransactionDriver.initialise(Optional.of(client.producer), driver.newProducerId()));
    driver
        .response(waiter, ProducerResult.class)
        .ifPresent(response -> {
          checkFenced(client, response.error());
          if (response.error() == Errors.NONE) {
            take(client, response.producer());
          }
        });
  }

  private void end(Client client, boolean commits, boolean losesResponse) {
    long waiter =
        driver.begin(
            TransactionDriver.end(
                client.producer, commits, client.version, driver.newProducerId()));
    Optional<ProducerResult> response = driver.response(waiter, ProducerResult.class);
    if (response.isEmpty() || losesResponse) {
      client.lost = Optional.of(commits);
      return;
    }
    checkFenced(client, response.get().error());
    if (response.get().error() != Errors.CONCURRENT_TRANSACTIONS) {
      client.lost = Optional.empty();
    }
    if (response.get().error() == Errors.NONE) {
      assertThat(driver.status())
          .isIn(
              commits
                  ? List.of(TransactionStatus.PREPARE_COMMIT, TransactionStatus.COMPLETE_COMMIT)
                  : List.of(TransactionStatus.PREPARE_ABORT, TransactionStatus.COMPLETE_ABORT));
      take(client, response.get().producer());
    }
  }

  private static void checkFenced(Client client, Errors error) {
    if (client.isFenced) {
      assertThat(error).isNotEqualTo(Errors.NONE);
    }
  }

  private void mark(Random random) {
    if (!driver.state().endings().isEmpty()) {
      PendingMarkers ending = driver.ending();
      driver.mark(ending, random.nextBoolean() ? ending.partitions() : partitions(0));
    }
  }

  /** A late marker of a transaction could end another one with the same. */
  private void checkMarkers() {
    for (PendingMarkers ending : driver.state().endings()) {
      if (ending.version() == Transaction.WITH_OWN_EPOCH) {
        assertThat(markers.getOrDefault(ending.producer(), ending.decidedMs()))
            .as("%s", ending)
            .isEqualTo(ending.decidedMs());
        markers.put(ending.producer(), ending.decidedMs());
      }
    }
  }
}
