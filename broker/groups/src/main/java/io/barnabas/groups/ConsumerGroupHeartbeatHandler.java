package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Handler;
import io.barnabas.control.identity.NewIds;
import io.barnabas.groups.consumer.ConsumerGroup;
import io.barnabas.groups.consumer.ConsumerLimits;
import io.barnabas.groups.consumer.RegexSearch;
import io.barnabas.groups.consumer.VisibleTopics;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.RegexMatches;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * ConsumerGroupHeartbeat, versions 0 and 1: a member of a group of the consumer protocol (KIP-848)
 * joins, reports its partitions and subscription, learns its assignment, or leaves. Responds when
 * the decision is replicated. No member waits for other members. In version 1 members bring their
 * own ids, and may subscribe by a regular expression.
 */
final class ConsumerGroupHeartbeatHandler extends Handler<ConsumerGroupHeartbeatRequestData> {

  private final World world;
  private final Supplier<ClusterImage> images;

  private final Groups groups;
  private final RegexSearch search;
  private final long regexRefreshMs;

  /**
   * The latest heartbeat of each member that has not been submitted to the coordinator yet, because
   * it waits for a regular expression to be matched against the topic names.
   */
  private final Map<Member, CompletableFuture<?>> undecided = new ConcurrentHashMap<>();

  private record Member(String group, String id) {}

  private record Submitted(CompletableFuture<ConsumerGroupHeartbeatResponseData> response) {}

  ConsumerGroupHeartbeatHandler(
      World world, Supplier<ClusterImage> images, NodeSettings settings, Groups groups) {
    super(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1);
    this.world = world;
    this.images = images;

    this.groups = groups;
    ConsumerLimits limits = ConsumerGroupSettings.limits(settings.values());
    search = new RegexSearch(world, limits.assignors());
    regexRefreshMs = limits.regexRefreshIntervalMs();
  }

  @Override
  public void handle(ConsumerGroupHeartbeatRequestData request, Call call) {
    if (!images.get().features().containsKey(Features.GROUP_VERSION)) {
      call.respond(refusal(Errors.UNSUPPORTED_VERSION));
      return;
    }
    Errors forbidden = authorizationError(request, call.access());
    if (forbidden != Errors.NONE) {
      call.respond(refusal(forbidden));
      return;
    }
    ClusterImage image = images.get();
    Access access = call.access();
    CompletableFuture<Optional<RegexMatches>> found =
        findRegexMatches(request, call.version(), image, access);
    Predicate<String> byAccess = topic -> AccessChecks.showsTopic(access, topic);
    Predicate<String> isVisible =
        access.mayWait() ? askInAdvance(request.groupId(), found, image, byAccess) : byAccess;
    if (access.failure().isPresent()) {
      // The topics without a verdict must not be taken out of the group's subscription.
      call.respond(refusal(Errors.COORDINATOR_NOT_AVAILABLE));
      return;
    }
    GroupCommand.Client client = Groups.client(call);
    String uniquePart = NewIds.generate(world.randomness()).toString();
    CompletableFuture<Submitted> submitted =
        submitInMemberOrder(
            new Member(request.groupId(), request.memberId()),
            found.thenApply(all -> all.map(matches -> matches.visible(isVisible))),
            matches ->
                new Submitted(
                    groups
                        .coordinator()
                        .submit(
                            request.groupId(),
                            new GroupCommand.ConsumerHeartbeat(
                                request,
                                call.version(),
                                client,
                                uniquePart,
                                image,
                                matches,
                                isVisible),
                            call.client().heapLimitKey())));
    groups.respond(
        call,
        submitted.thenCompose(Submitted::response),
        response -> response,
        ConsumerGroupHeartbeatHandler::refusal);
  }

  private static Errors authorizationError(
      ConsumerGroupHeartbeatRequestData request, Access access) {
    if (!access.allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      return Errors.GROUP_AUTHORIZATION_FAILED;
    }
    List<String> topics = request.subscribedTopicNames();
    boolean seesAll = topics == null || AccessChecks.allowsDescribingAll(access, topics.stream());
    return seesAll ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
  }

  /**
   * Submits a member's heartbeat to the coordinator after the member's earlier heartbeats.
   * Otherwise a leave could overtake a join that waits for its regular expression to be matched,
   * and the group would keep a member that has left.
   */
  private CompletableFuture<Submitted> submitInMemberOrder(
      Member member,
      CompletableFuture<Optional<RegexMatches>> matches,
      Function<Optional<RegexMatches>, Submitted> submission) {
    CompletableFuture<?> before = undecided.get(member);
    CompletableFuture<Optional<RegexMatches>> turn =
        before == null
            ? matches
            : before.handle((done, failure) -> true).thenCompose(done -> matches);
    CompletableFuture<Submitted> submitted = turn.thenApply(submission);
    if (!submitted.isDone()) {
      undecided.put(member, submitted);
      var _ = submitted.whenComplete((done, failure) -> undecided.remove(member, submitted));
    }
    return submitted;
  }

  private CompletableFuture<Optional<RegexMatches>> findRegexMatches(
      ConsumerGroupHeartbeatRequestData request, int version, ClusterImage image, Access access) {
    try {
      return groups.read(
          request.groupId(),
          state -> {
            if (!access.mayWait()) {
              return search.matches(request, version, state, image);
            }
            // The verdicts of an authorizer plug-in change without a change of the metadata.
            long oldMs = world.clock().wallTimeMillis() - regexRefreshMs;
            return search
                .matchAgainIfOld(request, state, image, oldMs)
                .orElseGet(() -> search.matches(request, version, state, image));
          });
    } catch (ApiException e) {
      // This node does not coordinate the group now. The command's response will say so.
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }

  /**
   * Waits for the search, and then for an authorizer plug-in's verdicts on the topics that matter.
   */
  private Predicate<String> askInAdvance(
      String groupId,
      CompletableFuture<Optional<RegexMatches>> found,
      ClusterImage image,
      Predicate<String> isVisible) {
    Optional<ConsumerGroup> group;
    try {
      group =
          groups
              .coordinator()
              .readNewest(groupId, state -> state.group(groupId, ConsumerGroup.class));
    } catch (ApiException e) {
      // This node does not coordinate the group now. The command's response will say so.
      group = Optional.empty();
    }
    // A failed search fails the heartbeat when it is submitted.
    return VisibleTopics.askInAdvance(
        group, found.exceptionally(_ -> Optional.empty()).join(), image, isVisible);
  }

  private static ApiMessage refusal(Errors error) {
    return new ConsumerGroupHeartbeatResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }
}
