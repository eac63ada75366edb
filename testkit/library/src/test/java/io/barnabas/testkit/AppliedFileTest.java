package io.barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@BarnabasTest(
    apply = "src/test/resources/declared.yaml",
    users = "bob=b",
    settings = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
class AppliedFileTest {
  @Test
  void theFileGivesAUserItsTopic(TestCluster cluster) throws Exception {
    Clients.write(cluster.clientConfig(), "declared", "allowed by the file");
    assertThat(Clients.read(cluster, "declared")).containsExactly("allowed by the file");
  }

  @Test
  void aMistakeFailsTheTestWithItsLine(TestCluster cluster) {
    assertThatThrownBy(() -> cluster.apply(Path.of("pom.xml")))
        .isInstanceOf(TestClusterException.class)
        .hasMessageContaining("pom.xml:");
  }
}
