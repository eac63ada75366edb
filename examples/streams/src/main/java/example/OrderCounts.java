package example;

import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/** Counts each customer's orders, exactly once. */
final class OrderCounts {
  private OrderCounts() {}

  static KafkaStreams start(String servers, Path stateDirectory) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    Properties config = new Properties();
    config.put("bootstrap.servers", servers);
    config.put("application.id", "order-counts");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("state.dir", stateDirectory.toString());
    KafkaStreams streams = new KafkaStreams(builder.build(), config);
    streams.start();
    return streams;
  }
}
