package io.trireme.protection.volume;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.client.ApiClient;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.RejectedException;
import io.trireme.protection.volume.VolumeRequest.Verb;
import io.trireme.protection.volume.VolumeTask.Kind;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The routes of {@link VolumeRequest}. */
record OperatorRoutes(
        Inventory inventory, Bucket bucket, Supplier<ApiClient> client, InstantSource clock) {
    ApiReply handle(ApiRequest request) throws InterruptedException {
        return JsonRoute.reply(() ->
                switch (request.method() + " " + request.path()) {
                    case "GET " + VolumeRequest.CLAIMS -> list();
                    case "GET " + VolumeRequest.TASKS ->
                            new VolumeRequest.Tasks(inventory.state().tasks());
                    case "POST " + VolumeRequest.PLAN ->
                            plan(JsonRoute.body(request, VolumeRequest.class));
                    case "POST " + VolumeRequest.TASKS ->
                            submit(JsonRoute.body(request, VolumeRequest.class));
                    default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
                });
    }

    private VolumeRequest.Claims list() {
        List<VolumeTask> tasks = inventory.state().tasks();
        Map<String, List<Copy>> copies = Map.of();
        String warning = "";
        try {
            if (bucket.isSet() && !inventory.claims(copies, tasks).isEmpty()) {
                copies = copies();
            }
        } catch (IOException | ConfigException e) {
            warning = "the copies cannot be listed: " + e.getMessage();
        }
        return new VolumeRequest.Claims(
                inventory.claims(copies, tasks),
                inventory.state().problems(),
                bucket.isSet(),
                warning);
    }

    private Map<String, List<Copy>> copies() throws IOException {
        return CopyRecords.byVolume(bucket.list().copies().stream());
    }

    private VolumeRequest.Plan plan(VolumeRequest request)
            throws IOException, InterruptedException {
        boolean restores = request.verb() == Verb.RESTORE || request.verb() == Verb.REPLACE;
        if ((restores || request.verb() == Verb.BACKUP) && !bucket.isSet()) {
            throw new RejectedException(
                    "volumes have copies only in an off-site archive; run `trireme config set archive-url=URL`");
        }
        List<VolumeTask> tasks = inventory.state().tasks();
        List<ClaimStatus> claims = inventory.claims(restores ? copies() : Map.of(), tasks);
        VolumeRequest.Plan plan =
                new RequestPlanner(request, inventory, claims, clock.instant()).plan();
        for (VolumeTask task : plan.tasks()) {
            if (task.kind() == Kind.CLONE && !tasks.contains(task)) {
                objects().createClone(task, true);
            }
        }
        return plan;
    }

    private VolumeRequest.Plan submit(VolumeRequest request)
            throws IOException, InterruptedException {
        VolumeRequest.Plan plan = plan(request);
        VolumeState state = inventory.state();
        for (VolumeTask task : plan.tasks()) {
            if (request.verb() == Verb.CANCEL) {
                state.update(
                        task.id(),
                        now ->
                                inventory.isCancelable(now)
                                        ? now.failed("it was canceled", clock.instant())
                                        : now);
            } else if (state.findTask(task.id()).isEmpty()) {
                begin(task);
            }
        }
        return plan;
    }

    /** A running backup gives way, also to another: that one is to show the present. */
    private void begin(VolumeTask task) throws InterruptedException {
        VolumeState state = inventory.state();
        for (VolumeTask other = state.begin(task); !other.equals(task); other = state.begin(task)) {
            if (other.kind() != Kind.BACKUP) {
                throw new RejectedException(
                        other.part().claimKey() + " is being restored or moved");
            }
            state.update(
                    other.id(), now -> now.failed("another task took its place", clock.instant()));
        }
    }

    private VolumeObjects objects() {
        return new VolumeObjects(client.get(), inventory.state());
    }
}
