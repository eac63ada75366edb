package io.barnabas.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A node with a large journal refuses records while its disk still has much free space. */
class BrokerDisksTest {
  private static final OptionalLong TOTAL_BYTES = OptionalLong.of(100L << 30);
  private static final OptionalLong USABLE_BYTES = OptionalLong.of(500L << 20);

  private static DiskReport report(String directory, DiskState state) {
    return new DiskReport(
        directory,
        state,
        Optional.empty(),
        false,
        TOTAL_BYTES,
        USABLE_BYTES,
        0,
        0,
        0,
        0,
        OptionalLong.empty(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  @Test
  void theStatusListsEachDirectoryThatIsFullByItsSizeOrByItsReport() {
    BrokerDisks disks =
        new BrokerDisks(0, List.of(), List.of("/by-size", "/by-both"))
            .withReports(
                List.of(
                    report("/by-size", DiskState.OK),
                    report("/by-both", DiskState.FULL),
                    report("/by-report", DiskState.FULL),
                    report("/hung", DiskState.HUNG),
                    report("/free", DiskState.OK)));
    assertThat(disks.full()).containsExactly("/by-size", "/by-both", "/by-report");
    assertThat(disks.hung()).containsExactly("/hung");
  }

  @Test
  void aListedDirectoryIsFullIfItsReportSaysSo() {
    LogDirView view =
        new LogDirView(1, "/data", "ok", false, false, 0, 0, TOTAL_BYTES, USABLE_BYTES, Map.of());
    assertThat(view.withReport(report("/data", DiskState.FULL)).isFull()).isTrue();
    assertThat(view.withReport(report("/data", DiskState.OK))).isEqualTo(view);
  }
}
