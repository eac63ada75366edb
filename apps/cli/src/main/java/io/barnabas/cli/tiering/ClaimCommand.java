package io.barnabas.cli.tiering;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.text.Output;
import io.barnabas.reports.tiering.BucketOwnerQuery;
import io.barnabas.reports.tiering.BucketOwnerReport;
import io.barnabas.reports.tiering.BucketOwnerReport.Owner;
import io.barnabas.reports.tiering.ClaimBucketRequest;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "claim",
    description = {
      "Claim ownership of the bucket after a restore from older disks.",
      "A cluster stops writing and deleting in the bucket if another cluster,"
          + " started from copies of the same disks, has used it more recently. Claim"
          + " the bucket only if that cluster is permanently gone, or if this cluster"
          + " has its own copy of the bucket."
    })
final class ClaimCommand extends ClientCommand.WithReports {
  private static final int POLL_MS = 500;
  private static final int LIMIT_MS = 60_000;

  @Option(names = "--execute", description = "Claim the bucket. Default: only preview.")
  private boolean execute;

  @Override
  protected void run(Admin admin, Reports reports, Output out) {
    BucketOwnerReport before = TieringCommand.firstResponse(reports.askAny(new BucketOwnerQuery()));
    if (before.owner() == Owner.UNKNOWN) {
      throw new AdminException(
          "The cluster has not used the bucket yet, or the active controller cannot read it. See"
              + " 'barnabas cluster status'.");
    }
    if (before.owner() == Owner.THIS_CLUSTER) {
      out.show(before, "This cluster owns its folder in the bucket. There is nothing to claim.");
    } else if (execute) {
      out.show(claim(reports), "This cluster now owns its folder in the bucket.");
    } else {
      out.show(before, () -> preview(before, out));
    }
  }

  private static void preview(BucketOwnerReport report, Output out) {
    out.line(
        "Another cluster with copies of the same disks has used the bucket until %s."
            .formatted(Instant.ofEpochMilli(report.lastWriteMs().orElseThrow())));
    out.line(
        "A claim deletes that cluster's backups, and lets this one delete the segments that it"
            + " knows as they expire.");
    out.line(
        "To get that cluster's newer records, first run 'barnabas restore --from-bucket' on an"
            + " empty cluster.");
    out.line(
        "Nothing was changed. If that cluster is gone for good, or uses another bucket, add"
            + " --execute.");
  }

  /**
   * Claims the bucket for this cluster, and waits up to a minute until the claim takes effect. The
   * request is repeated on each poll, because a new active controller would not know of it.
   */
  private static BucketOwnerReport claim(Reports reports) {
    long deadlineMs = Times.nowMs() + LIMIT_MS;
    do {
      List<Integer> one = TieringCommand.activeBrokers(reports).stream().limit(1).toList();
      Responses<BucketOwnerReport> responses = reports.ask(one, new ClaimBucketRequest());
      boolean mayPass =
          responses.missing().stream()
              .anyMatch(it -> it.isSilent() || it.error().equals(Errors.REQUEST_TIMED_OUT.name()));
      if (!mayPass && responses.firstOrThrow().owner() == Owner.THIS_CLUSTER) {
        return responses.firstOrThrow();
      }
      Blocking.sleep(POLL_MS);
    } while (Times.nowMs() < deadlineMs);
    throw new AdminException(
        "The claim has not taken effect yet. The active controller's log has any errors.");
  }
}
