package io.barnabas.takeover.plan;

import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.security.AlterClientQuotas;
import io.barnabas.metadata.security.AlterClientQuotas.Alteration;
import io.barnabas.metadata.security.AlterClientQuotas.Op;
import io.barnabas.metadata.security.CreateAcls;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata.Security;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/**
 * Converts Kafka's ACLs, quotas, SCRAM credentials and delegation tokens to metadata records,
 * validated like a client's request. An invalid one is an obstacle and is never skipped, because an
 * ACL may be a DENY.
 */
final class PlannedSecurity {
  private PlannedSecurity() {}

  static List<MetadataRecord> records(World world, Security kafka, Findings findings) {
    List<MetadataRecord> records = new ArrayList<>(acls(world, kafka.acls(), findings));
    records.addAll(quotas(kafka.quotas(), findings));
    kafka
        .credentials()
        .forEach((user, keys) ->
            records.add(new MetadataRecord.ScramCredentialChanged(user, Optional.of(keys))));
    for (TokenInformation token : kafka.tokens()) {
      records.add(
          new MetadataRecord.DelegationTokenChanged(
              token.tokenId(), Optional.of(token(token, findings))));
    }
    return records;
  }

  private static List<MetadataRecord> acls(World world, List<AclBinding> acls, Findings findings) {
    var created =
        new CreateAcls(acls, () -> NewIds.generate(world.randomness()))
            .decide(ClusterImage.empty(""), 0);
    for (int i = 0; i < acls.size(); i++) {
      CreateAcls.Result result = created.response().get(i);
      if (result.error() != Errors.NONE) {
        findings.obstacle(
            "The ACL %s cannot be imported: %s. Delete or correct it in Kafka."
                .formatted(acls.get(i), result.message().orElse(result.error().name())));
      }
    }
    return created.records();
  }

  private static List<MetadataRecord> quotas(
      Map<ClientQuotaEntity, Map<String, Double>> quotas, Findings findings) {
    List<Alteration> alterations = new ArrayList<>();
    quotas.forEach((entity, values) ->
        alterations.add(
            new Alteration(
                entity,
                values.entrySet().stream()
                    .map(each -> new Op(each.getKey(), Optional.of(each.getValue())))
                    .toList())));
    var altered = new AlterClientQuotas(alterations, false).decide(ClusterImage.empty(""), 0);
    for (AlterClientQuotas.EntityResult result : altered.response()) {
      if (result.error() != Errors.NONE) {
        findings.obstacle(
            "The quotas of %s cannot be imported: %s. Delete or correct them in Kafka."
                .formatted(
                    result.entity().entries(), result.message().orElse(result.error().name())));
      }
    }
    return altered.records();
  }

  private static DelegationTokenImage token(TokenInformation token, Findings findings) {
    if (!Stream.concat(Stream.of(token.owner(), token.tokenRequester()), token.renewers().stream())
        .allMatch(principal -> principal.getPrincipalType().equals(KafkaPrincipal.USER_TYPE))) {
      findings.obstacle(
          "The delegation token %s names a principal that is no user. Expire it in Kafka."
              .formatted(token.tokenId()));
    }
    return new DelegationTokenImage(
        token.owner().getName(),
        token.tokenRequester().getName(),
        token.renewers().stream().map(KafkaPrincipal::getName).toList(),
        token.issueTimestamp(),
        token.expiryTimestamp(),
        token.maxTimestamp());
  }
}
