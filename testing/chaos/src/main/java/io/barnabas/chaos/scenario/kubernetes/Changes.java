package io.barnabas.chaos.scenario.kubernetes;

import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What an operator does to a release, as the pages on Kubernetes say. Each method checks that its
 * change has had its effect. The admin client only looks.
 */
record Changes(Release release, Certificates certificates, Admin admin, Report report) {
  static final int BOOTSTRAP_PORT = 30_010;
  private static final String UID = ".metadata.uid";

  void look() throws Exception {
    release.exec("nc -z barnabas.secured.svc 8081").output();
    List<String> racks =
        brokers().stream().map(each -> each.id() + "=" + each.rack()).sorted().toList();
    expect(racks.equals(List.of("0=zone-a", "1=zone-b", "2=zone-c")), "the racks are " + racks);
  }

  void changeSetting() throws Exception {
    String unclean = "unclean.leader.election.enable";
    release.exec("barnabas cluster config set --yes %s=true".formatted(unclean)).output();
    release
        .upgrade(
            "--set settings.num\\.partitions=7 --set settings.%s=false"
                .formatted(unclean.replace(".", "\\.")))
        .output();
    release.awaitRollout();
    String shown = release.exec("barnabas cluster config get " + unclean).output();
    expect(shown.contains("false"), "the hook has not applied the setting: " + shown);
    for (Node broker : brokers()) {
      var node = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
      String value =
          admin
              .describeConfigs(List.of(node))
              .all()
              .get()
              .values()
              .iterator()
              .next()
              .get("num.partitions")
              .value();
      expect(value.equals("7"), broker + " has num.partitions=" + value);
    }
  }

  void upgradeImage() throws Exception {
    release.upgrade("--set image.tag=next").output();
    release.awaitRollout();
    List<String> images = release.ofPods(".spec.containers[0].image");
    expect(images.equals(Collections.nCopies(3, "barnabas:next")), "the images are " + images);
  }

  /** There is no other machine, so the first evicted pod waits until this one is uncordoned. */
  void drainMachine() throws Exception {
    List<String> before = release.ofPods(UID);
    Release.Running drain =
        release.start("kubectl drain machine --force --delete-emptydir-data --timeout 10m");
    Release.await("a pod is evicted", () -> release.ofPods(".status.phase").contains("Pending"));
    List<String> now = release.ofPods(UID);
    expect(before.stream().filter(now::contains).count() == 2, "more than one pod was evicted");
    release.run("kubectl uncordon machine");
    expect(drain.output().contains("disruption budget"), "the budget has refused no eviction");
    awaitSuccessors(before);
  }

  /** No disruption budget applies here. */
  void deleteTwoPods() throws Exception {
    List<String> before = release.ofPods(UID);
    release.run("kubectl delete pod barnabas-1 barnabas-2 --timeout 10m");
    awaitSuccessors(before.subList(1, 3));
  }

  /** The machine's volumes have the default size, so the new size is a smaller one. */
  void changeVolumeSize() throws Exception {
    List<String> before = release.ofPods(UID);
    String command = "kubectl delete statefulset --namespace secured barnabas --cascade=orphan";
    String refusal = release.upgrade("--set storage.size=10Gi").refusal();
    expect(refusal.contains(command), "the refusal lacks the command: " + refusal);
    release.run(command);
    release.upgrade("--set storage.size=10Gi").output();
    release.awaitRollout();
    expect(release.ofPods(UID).equals(before), "the new StatefulSet has replaced a pod");
  }

  /** A quota keeps the node away until an upgrade has been tried. */
  void deleteVolume() throws Exception {
    String volume = "kubectl get pvc data-barnabas-1 --output jsonpath={.spec.volumeName}";
    String before = release.run(volume);
    List<String> pods = release.ofPods(UID);
    release.awaitSuccess("barnabas cluster ready-to-stop 1");
    release.run("kubectl create quota no-new-volume --hard persistentvolumeclaims=0");
    release.run("kubectl delete pvc data-barnabas-1 --wait=false");
    release.run("kubectl delete pod barnabas-1 --timeout 10m");
    String refusal = release.upgrade("--set image.tag=next").refusal();
    expect(refusal.contains("barnabas-1 is not ready"), "the refusal lacks the pod: " + refusal);
    release.run("kubectl delete quota no-new-volume");
    awaitSuccessors(pods.subList(1, 2));
    expect(!release.run(volume).equals(before), "the pod has its old volume");
    String size = release.run(volume.replace("volumeName", "resources.requests.storage"));
    expect(size.equals("10Gi"), "the new volume has " + size);
    release.awaitSuccess("barnabas cluster status");
  }

  void grow() throws Exception {
    List<String> before = release.ofPods(UID);
    release.upgrade("--set nodes=5").output();
    release.awaitRollout();
    Release.await(
        "the new brokers lead partitions",
        () ->
            leaders().containsAll(Set.of(3, 4))
                && admin.listPartitionReassignments().reassignments().get().isEmpty());
    expect(release.ofPods(UID).containsAll(before), "scaling up has replaced a pod");
  }

  void shrink() throws Exception {
    List<String> before = release.ofPods(UID);
    String drain = "kubectl exec --namespace secured barnabas-0 -- barnabas cluster drain 3 4";
    for (String refusal :
        List.of(
            release.upgrade("--set nodes=3").refusal(),
            release.start("helm rollback barnabas 1 --timeout 10m").refusal())) {
      expect(refusal.contains(drain), "the refusal lacks the command: " + refusal);
    }
    expect(release.ofPods(UID).equals(before), "a refused scale-down has changed the pods");
    // Helm leaves a refused rollback pending, which blocks upgrades. Revision 2 has five nodes.
    release.run("helm rollback barnabas 2 --no-hooks");
    release.run(drain);
    release.upgrade("--set nodes=3").output();
    Release.await("three pods are left", () -> release.ofPods(UID).equals(before.subList(0, 3)));
    expect(brokers().size() == 3, "the registered brokers are " + brokers());
  }

  void renewCertificate() throws Exception {
    List<String> before = release.ofPods(UID);
    certificates.issue(2);
    for (Node broker : brokers()) {
      Release.await(broker + " has reloaded", () -> certificates.serialAt(broker.port()) == 2);
    }
    expect(release.ofPods(UID).equals(before), "the renewal has replaced a pod");
  }

  /** Returns once the preferred leaders are back, so that the pause of that counts for the step. */
  void awaitCalm() throws Exception {
    Release.await(
        "all replicas are in sync, and the preferred ones lead",
        () ->
            partitions().stream()
                .allMatch(each ->
                    each.isr().size() == each.replicas().size()
                        && each.replicas().getFirst().equals(each.leader())));
    List<String> restarts = release.ofPods(".status.containerStatuses[0].restartCount");
    expect(restarts.stream().allMatch("0"::equals), "containers have restarted: " + restarts);
  }

  private void awaitSuccessors(List<String> old) throws Exception {
    Release.await(
        "the pods are replaced and ready",
        () ->
            Collections.disjoint(release.ofPods(UID), old)
                && release
                    .ofPods(".status.containerStatuses[0].ready")
                    .equals(Collections.nCopies(3, "true")));
  }

  private List<Node> brokers() throws Exception {
    var all = new DescribeClusterOptions().includeFencedBrokers(true);
    return List.copyOf(admin.describeCluster(all).nodes().get());
  }

  private List<TopicPartitionInfo> partitions() throws Exception {
    return admin
        .describeTopics(List.of(Traffic.TOPIC, RefusalProbe.TOPIC))
        .allTopicNames()
        .get()
        .values()
        .stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  private Set<Integer> leaders() throws Exception {
    return partitions().stream()
        .filter(each -> each.leader() != null)
        .map(each -> each.leader().id())
        .collect(Collectors.toSet());
  }

  private void expect(boolean holds, String otherwise) {
    if (!holds) {
      report.complain(otherwise);
    }
  }
}
