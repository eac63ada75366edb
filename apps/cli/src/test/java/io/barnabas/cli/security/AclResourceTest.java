package io.barnabas.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.security.Acl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class AclResourceTest {
  @ParameterizedTest
  @CsvSource({
    "--token-owner bob, user User:bob",
    "--token-owner User:bob, user User:bob",
    "--token-owner *, user *",
    "--token-owner job- --prefix, user User:job-…",
    "--delegation-token abc, delegation-token abc"
  })
  void usersAndDelegationTokensAreResources(String arguments, String text) {
    AclResource resource = CommandLine.populateCommand(new AclResource(), arguments.split(" ", -1));
    assertThat(Acl.text(resource.require())).isEqualTo(text);
  }

  @Test
  void theOperationsOnUsersAreOffered() {
    assertThatThrownBy(() -> Acl.parseOperation("tokens"))
        .hasMessageContaining("create-tokens, describe-tokens");
  }
}
