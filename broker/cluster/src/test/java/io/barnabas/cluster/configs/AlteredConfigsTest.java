package io.barnabas.cluster.configs;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.net.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class AlteredConfigsTest {
  private static boolean maySet(String setting, Access access) {
    List<Op> ops = List.of(new Op(setting, OpType.SET, Optional.of("1")));
    AlteredConfigs asked = new AlteredConfigs(ConfigResource.Type.BROKER.id(), "", ops);
    return AlteredConfigs.filterAuthorized(List.of(asked), access, new ArrayList<>())
        .contains(asked);
  }

  @Test
  void aRestoreNeedsPermissionToCreateAcls() {
    Access onlySettings = (operation, _, _) -> operation == AclOperation.ALTER_CONFIGS;
    assertThat(maySet("log.retention.ms", onlySettings)).isTrue();
    assertThat(maySet("remote.storage.restore.from", onlySettings)).isFalse();
    assertThat(maySet("remote.storage.restore.adopt", onlySettings)).isFalse();
    assertThat(maySet("remote.storage.restore.from", Access.UNLIMITED)).isTrue();
  }
}
