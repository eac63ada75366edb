package example;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Bills the orders of a topic. */
@SpringBootApplication
public class Billing {
  private final List<String> billed = new CopyOnWriteArrayList<>();

  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(String order) {
    billed.add(order);
  }

  List<String> billed() {
    return List.copyOf(billed);
  }
}
