package io.barnabas.conformance;

import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Situations on a real cluster, at least one for each question that {@code barnabas explain}
 * answers. The tests are in one interface per subject, and run as one class to share its cluster.
 */
@Tag("soak")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExplainTest implements ClientSituations, ClusterSituations, GroupSituations {
  @RegisterExtension
  static final ExplainFixture.Provider SITUATIONS = new ExplainFixture.Provider();
}
