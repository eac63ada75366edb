package io.barnabas.bench.trial;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.meter.Figures;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Operator;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * One contender's turn on one node.
 *
 * @param broker the running broker
 * @param turn whose turn it is, and where values go
 */
public record Trial(BrokerProcess broker, ContenderTurn turn) implements Figures, AutoCloseable {

  /**
   * Starts a node.
   *
   * @param name of the node's folder in the turn's directory
   * @param settings on top of the contender's
   */
  public static Trial start(ContenderTurn turn, String name, Map<String, String> settings)
      throws Exception {
    return new Trial(turn.startNode(turn.directory().resolve(name), settings), turn);
  }

  /** How the measured clients connect. */
  public Endpoint client() {
    return Endpoint.plain(broker.address());
  }

  public Contender contender() {
    return turn.contender();
  }

  public Sizes sizes() {
    return turn.sizes();
  }

  @Override
  public void add(String figure, double value) {
    turn.add(figure, value);
  }

  /** The command line of Barnabas, pointed at the broker. */
  public Operator operator() {
    return new Operator(
        List.of(turn.launcher().toString()), broker.bootstrapServers(), turn.scratch());
  }

  /** Creates a topic with the contender's settings and more, and waits until it takes records. */
  public void createTopic(String name, int partitions, Map<String, String> settings)
      throws IOException, InterruptedException {
    create(name, partitions, settings);
    FirstRecord.await(client(), name, partitions);
  }

  /** Creates a topic with the contender's settings, and waits only until it has leaders. */
  public void createEmptyTopic(String name, int partitions)
      throws IOException, InterruptedException {
    create(name, partitions, Map.of());
    FirstRecord.awaitLeaders(client(), name, partitions);
  }

  private void create(String name, int partitions, Map<String, String> settings)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(contender().topicSettings());
    all.putAll(settings);
    try (Admin admin = admin()) {
      NewTopic topic = new NewTopic(name, partitions, (short) 1).configs(all);
      admin.createTopics(List.of(topic)).all().get();
    } catch (ExecutionException e) {
      throw new IOException("no topic " + name, e);
    }
  }

  /** An admin client, which the caller closes. */
  public Admin admin() {
    return new ClientAccess(client().settings()).admin();
  }

  /** Stops the broker. */
  @Override
  public void close() {
    broker.close();
  }
}
