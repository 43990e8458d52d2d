package io.trireme.protection.volume;

import com.google.common.base.Ascii;
import com.google.common.collect.Comparators;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestStream;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.JsonRoute;
import io.trireme.node.kubelet.volumecopy.VolumeWork;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Action;
import io.trireme.node.task.Quota;
import io.trireme.protection.archive.FileTree;
import io.trireme.protection.volume.ResticProtocol.Access;
import io.trireme.protection.volume.VolumeTask.Part;
import io.trireme.protection.volume.VolumeTask.Phase;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes of {@link VolumeWork}. A node learns and changes only what its own tasks name. */
final class NodeRoutes {
    private static final Pattern FILE = Pattern.compile(Repository.PATH + "/(.*)");
    private static final int VOLUMES_MAX = 5_000;
    private static final int FAILURE_CHARS_MAX = 600;

    private final Inventory inventory;
    private final VolumeState state;
    private final Bucket bucket;
    private final InstantSource clock;

    /** Each upload takes a temporary file. restic repeats a request that is rejected. */
    private final Quota<String> transfers = new Quota<>(32, 8);

    NodeRoutes(Inventory inventory, Bucket bucket, InstantSource clock) {
        this.inventory = inventory;
        this.state = inventory.state();
        this.bucket = bucket;
        this.clock = clock;
    }

    ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        String node =
                NodeIdentity.findName(user)
                        .orElseThrow(() -> forbidden("only nodes use " + VolumeWork.PREFIX));
        if (request.path().startsWith(VolumeWork.REPOSITORIES)) {
            return transfer(request, node);
        }
        return JsonRoute.reply(() ->
                switch (request.method() + " " + request.path()) {
                    case "GET " + VolumeWork.ASSIGNMENTS -> assignments(node);
                    case "POST " + VolumeWork.RESULTS ->
                            accept(node, JsonRoute.body(request, VolumeWork.Result.class));
                    case "POST " + VolumeWork.USAGE ->
                            accept(node, JsonRoute.body(request, VolumeWork.Usage.class));
                    default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
                });
    }

    private VolumeWork.Assignments assignments(String node) {
        var items = new ArrayList<VolumeWork.Assignment>();
        for (VolumeTask task : state.ownTasks()) {
            Optional<Action> action = task.findAction(node);
            try {
                if (action.isPresent()) {
                    items.add(assignment(task, node, action.get()));
                }
            } catch (IOException | ConfigException e) {
                state.update(task.id(), now -> now.failed(e.getMessage(), clock.instant()));
            }
        }
        return new VolumeWork.Assignments(items);
    }

    private VolumeWork.Assignment assignment(VolumeTask task, String node, Action action)
            throws IOException {
        var volumes = new ArrayList<VolumeWork.Volume>();
        for (Part part : task.parts()) {
            Optional<Repository> repository = findRepository(part, action);
            volumes.add(
                    repository.isEmpty()
                            ? new VolumeWork.Volume(part.volume(), "", "", "")
                            : new VolumeWork.Volume(
                                    part.volume(),
                                    repository.get().path(),
                                    repository.get().password(bucket.keys()),
                                    part.copy().map(Copy::snapshot).orElse("")));
        }
        Optional<VolumeWork.Peer> peer = Optional.empty();
        if (task.phase() == Phase.RECEIVE) {
            String other = node.equals(task.node()) ? task.target() : task.node();
            peer =
                    Optional.of(
                            inventory
                                    .findPeer(other)
                                    .orElseThrow(() -> new IOException(other + " has no address")));
        }
        return new VolumeWork.Assignment(task.id(), action, volumes, peer);
    }

    private static Optional<Repository> findRepository(Part part, Action action) {
        return switch (action) {
            case BACK_UP -> part.repository();
            case DOWNLOAD, DOWNLOAD_IF_MISSING -> part.copy().map(Copy::repository);
            case WAIT, SEND, RECEIVE, SWAP, SET_ASIDE -> Optional.empty();
        };
    }

    /** A result that is late or repeated changes nothing. */
    private Map<String, String> accept(String node, VolumeWork.Result result) {
        state.update(
                result.task(),
                task ->
                        task.clusterId().equals(state.clusterId())
                                        && task.findActor().equals(Optional.of(node))
                                        && task.findAction(node)
                                                .equals(Optional.of(result.action()))
                                ? after(task, node, result)
                                : task);
        return Map.of();
    }

    private VolumeTask after(VolumeTask task, String node, VolumeWork.Result result) {
        Instant now = clock.instant();
        if (!result.failure().isEmpty()) {
            String reason = result.failure().replaceAll("\\p{C}", "?");
            return task.failed(node + ": " + Ascii.truncate(reason, FAILURE_CHARS_MAX, "..."), now);
        } else if (result.survived() && result.action() == Action.DOWNLOAD_IF_MISSING) {
            return task.in(Phase.START, now, node + " still has the data, so no copy was restored");
        } else if (result.action() != Action.BACK_UP) {
            return task.next(now);
        }
        // A node cannot date a copy outside its task.
        Instant time =
                Comparators.max(task.changed(), now.minusMillis(Math.max(0, result.ageMillis())))
                        .truncatedTo(ChronoUnit.MILLIS);
        var parts = new ArrayList<Part>();
        for (Part part : task.parts()) {
            VolumeWork.Snapshot snapshot = result.snapshots().get(part.volume());
            if (snapshot == null
                    || !snapshot.id().matches("[0-9a-f]{64}")
                    || !Long.toString(snapshot.sizeBytes()).matches("\\d{1,18}")) {
                return task.failed(node + " has reported no valid snapshot", now);
            }
            var repository = part.repository().orElseThrow();
            parts.add(part.with(new Copy(repository, time, snapshot.id(), snapshot.sizeBytes())));
        }
        return task.withParts(parts).next(now);
    }

    private Map<String, String> accept(String node, VolumeWork.Usage usage) {
        if (usage.usedBytes().size() > VOLUMES_MAX
                || !usage.usedBytes().keySet().stream()
                        .allMatch(LocalVolumeProtocol::isVolumeName)) {
            throw new ApiStatusException(
                    ApiStatus.badRequest(
                            "a report names at most " + VOLUMES_MAX + " local volumes"));
        }
        state.report(node, usage.usedBytes());
        return Map.of();
    }

    private ApiReply transfer(ApiRequest request, String node) {
        Matcher path = FILE.matcher(request.path().substring(VolumeWork.REPOSITORIES.length()));
        Repository repository =
                Optional.of(path)
                        .filter(Matcher::matches)
                        .map(Repository::of)
                        .orElseThrow(() -> forbidden("there is no such repository"));
        VolumeTask task =
                state.ownTasks().stream()
                        .filter(one -> findAccess(one, node, repository).isPresent())
                        .max(
                                Comparator.comparing(
                                        one -> findAccess(one, node, repository).orElseThrow()))
                        .orElseThrow(() -> forbidden(node + " has no task for this repository"));
        Access access = findAccess(task, node, repository).orElseThrow();
        if (!transfers.tryAcquire(node, 1)) {
            throw new ApiStatusException(
                    ApiStatus.tooManyRequests("too many transfers of volumes"));
        }
        try {
            FileTree files = bucket.files();
            if (access == Access.APPEND
                    && request.method().equals("POST")
                    && !Bucket.admits(files, repository, task.id())) {
                throw forbidden("archive-url has changed since the backup began");
            }
            return new ResticProtocol(files, repository, access)
                    .handle(
                            request.method(),
                            path.group(path.groupCount()),
                            request.headers().first("Range"),
                            request.stream()
                                    .map(RequestStream::body)
                                    .orElseGet(() -> new ByteArrayInputStream(request.body())));
        } catch (IOException e) {
            throw new ApiStatusException(ApiStatus.unavailable(e.getMessage()));
        } finally {
            transfers.release(node, 1);
        }
    }

    private static Optional<Access> findAccess(
            VolumeTask task, String node, Repository repository) {
        return task.findAction(node)
                .filter(action ->
                        task.parts().stream()
                                .anyMatch(part ->
                                        findRepository(part, action)
                                                .equals(Optional.of(repository))))
                .map(action -> action == Action.BACK_UP ? Access.APPEND : Access.READ);
    }

    private static ApiStatusException forbidden(String reason) {
        return new ApiStatusException(ApiStatus.bare(403, "Forbidden", reason));
    }
}
