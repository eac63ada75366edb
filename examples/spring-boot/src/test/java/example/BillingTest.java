package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.barnabas.testkit.BarnabasTest;
import io.barnabas.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
@BarnabasTest(topics = "orders")
class BillingTest {
  @Autowired KafkaTemplate<String, String> template;
  @Autowired Billing billing;

  @Test
  void anOrderIsBilledOnceAlthoughRequestsFail(TestCluster cluster) throws Exception {
    cluster.awaitStableGroup("billing", 1);
    cluster.leader("orders", 0).failNextRequests("Produce", 2, "NOT_ENOUGH_REPLICAS");
    cluster.coordinator("billing").dropNextResponses("OffsetCommit", 1);

    template.send("orders", "tea").get();

    cluster.awaitNoLag("billing");
    cluster.node(1).awaitFaultsHit();
    assertEquals(List.of("tea"), billing.billed());
  }
}
