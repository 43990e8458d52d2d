package io.trireme.operations.members;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.JsonStream;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.Members;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.Store;
import io.trireme.store.etcd.EtcdIds;

import java.util.List;
import java.util.Optional;

/**
 * The routes that list and change the store's members. A POST needs an administrator.
 *
 * <p>They must work while the Kubernetes API does not, so they read no watch cache.
 */
public record MemberRoutes(ServerConfig config, Store store) implements Feature {
    /**
     * GET returns the {@link Listing} that a quorum confirms. POST applies a {@link MemberRequest},
     * and returns the listing as a {@link JsonStream}, because a new member may copy data for
     * hours.
     */
    public static final String MEMBERS = "/trireme/v1/store/members";

    /** POST returns the {@link Listing} after a {@link MemberRequest}, and changes nothing. */
    public static final String PLAN = MEMBERS + "/plan";

    /** POST to the Raft leader transfers leadership to a {@link Successor}. */
    public static final String LEADER = "/trireme/v1/store/leader";

    /**
     * The members, by name.
     *
     * @param rejected the reason if the store did not accept the change
     */
    public record Listing(List<StoreMember> members, Optional<String> rejected) {}

    /** The next Raft leader. */
    public record Successor(String name) {}

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case MEMBERS, PLAN, LEADER -> handle(request);
                    default -> others.handle(request, info, user);
                };
    }

    private ApiReply handle(ApiRequest request) throws InterruptedException {
        return switch (request.method() + " " + request.path()) {
            case "GET " + MEMBERS -> JsonRoute.reply(this::list);
            case "POST " + PLAN ->
                    JsonRoute.reply(() -> apply(parse(request), store.members().dryRun()));
            case "POST " + MEMBERS -> {
                MemberRequest change = parse(request);
                yield JsonStream.reply(stream -> stream.send(apply(change, store.members())));
            }
            case "POST " + LEADER ->
                    JsonRoute.reply(() -> moveLeader(JsonRoute.body(request, Successor.class)));
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }

    private Listing list() {
        requireQuorum();
        return listing(store.members().all(), Optional.empty());
    }

    /** Fails on a member that waits to join, was removed or is cut off: its list is outdated. */
    private void requireQuorum() {
        var _ = store.currentRevision();
    }

    private static MemberRequest parse(ApiRequest request) {
        var change = JsonRoute.body(request, MemberRequest.class);
        return switch (change.action()) {
            case PROMOTE, REMOVE -> change;
            case ADD_LEARNER, ADD_VOTER, UPDATE ->
                    HostPort.parse(change.peer())
                            .map(peer ->
                                    new MemberRequest(
                                            change.action(), change.name(), peer.toString()))
                            .orElseThrow(() ->
                                    new ApiStatusException(
                                            ApiStatus.badRequest("peer must be HOST:PORT")));
        };
    }

    private Listing apply(MemberRequest change, Members members) {
        requireQuorum();
        MembershipOutcome outcome =
                switch (change.action()) {
                    case ADD_LEARNER, ADD_VOTER ->
                            members.add(
                                    new Members.Candidate(
                                            Optional.of(change.name()),
                                            change.peer(),
                                            change.action() == MemberRequest.Verb.ADD_LEARNER));
                    case PROMOTE -> members.promote(change.name());
                    case UPDATE -> members.update(change.name(), change.peer());
                    case REMOVE -> members.remove(change.name());
                };
        return switch (outcome) {
            case MembershipOutcome.Changed(var _, var after) -> listing(after, Optional.empty());
            case MembershipOutcome.Refused(var _, var reason) ->
                    listing(members.all(), Optional.of(reason));
        };
    }

    private Successor moveLeader(Successor successor) {
        return switch (store.moveLeadership(successor.name())) {
            case LeadershipOutcome.Moved _ -> successor;
            case LeadershipOutcome.NotLeader _ ->
                    throw new RejectedException(
                            config.name() + " is not the Raft leader; try again");
            case LeadershipOutcome.NoSuchMember _ ->
                    throw new RejectedException(successor.name() + " is not a voting member");
            case LeadershipOutcome.NotTaken _ ->
                    throw new RejectedException(
                            successor.name()
                                    + " did not take over in time; it may be down or far behind");
        };
    }

    private Listing listing(List<Members.Member> members, Optional<String> rejected) {
        return new Listing(members.stream().map(this::describe).toList(), rejected);
    }

    /** Only the configuration has the client URLs of the founding members. */
    private StoreMember describe(Members.Member member) {
        Optional<String> url =
                member.clientUrl()
                        .or(() ->
                                config.etcd()
                                        .map(etcd -> etcd.members().get(member.id()))
                                        .map(address -> "https://" + address));
        String id = Long.toHexString(EtcdIds.ofMember(config.clusterId(), member.id()));
        return new StoreMember(member.id(), id, member.address(), url, member.learner());
    }
}
