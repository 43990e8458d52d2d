package io.trireme.operations;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.feature.Feature;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;

import java.io.IOException;
import java.util.Optional;

/**
 * The routes of operations. The server passes only an administrator's POST to them, except that a
 * node may call those under {@code tasks} for its worker's own tasks.
 */
public record OperationRoutes(Operations operations) implements Feature {
    /** GET returns {@link Found} for the last operation or {@code ?id=}. POST starts one. */
    static final String OPERATIONS = "/trireme/v1/operations";

    /** GET returns the last operation's plan. POST makes a plan, and changes nothing. */
    static final String PLAN = OPERATIONS + "/plan";

    static final String CONTROL = OPERATIONS + "/control";
    static final String CLAIM = OPERATIONS + "/tasks/claim";
    static final String REPORT = OPERATIONS + "/tasks/report";
    public static final String DECLINE = OPERATIONS + "/tasks/decline";

    record Found(Optional<OperationStatus> operation) {}

    record ControlRequest(Operations.Control control) {}

    record ClaimRequest(String machine) {}

    /**
     * The response to a machine that asks for work.
     *
     * @param active the id of the operation in progress, which may have tasks for it later
     */
    public record Offer(Optional<Claim> claim, Optional<String> active) {}

    record Refusal(String machine, String reason) {}

    record Standing(boolean proceed) {}

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case OPERATIONS, PLAN, CONTROL, CLAIM, REPORT, DECLINE ->
                            JsonRoute.reply(() -> handle(request, user));
                    default -> others.handle(request, info, user);
                };
    }

    private Object handle(ApiRequest request, User user) throws IOException, InterruptedException {
        return switch (request.method() + " " + request.path()) {
            case "GET " + OPERATIONS ->
                    new Found(operations.readStatus(request.query().text("id")));
            case "GET " + PLAN ->
                    operations
                            .findConfirmed()
                            .orElseThrow(() -> new ApiStatusException(ApiStatus.unknownResource()))
                            .plan();
            case "POST " + PLAN ->
                    operations.plan(JsonRoute.body(request, Operations.Request.class));
            case "POST " + OPERATIONS -> {
                var submission = JsonRoute.body(request, Operations.Submission.class);
                if (!submission.id().matches("[0-9a-z-]{1,64}")) {
                    throw new ApiStatusException(ApiStatus.badRequest("the id must be a UUID"));
                }
                operations.submit(submission, user.name());
                yield new Found(operations.readStatus(submission.id()));
            }
            case "POST " + CONTROL -> {
                operations.control(
                        JsonRoute.body(request, ControlRequest.class).control(), user.name());
                yield new Found(operations.readStatus(""));
            }
            case "POST " + CLAIM ->
                    claim(JsonRoute.body(request, ClaimRequest.class).machine(), user);
            case "POST " + REPORT -> report(JsonRoute.body(request, Report.class), user);
            case "POST " + DECLINE -> {
                var refusal = JsonRoute.body(request, Refusal.class);
                requireOwn(refusal.machine(), user);
                operations.decline(refusal.machine(), refusal.reason());
                yield new Standing(false);
            }
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }

    private Offer claim(String machine, User user) throws InterruptedException {
        requireOwn(machine, user);
        return new Offer(
                operations.claim(Task.Place.HOST, machine),
                operations.find().filter(Operation::active).map(one -> one.header().id()));
    }

    private Standing report(Report report, User user) {
        Optional<Task> task =
                operations
                        .findConfirmed()
                        .filter(one -> Operations.isOpen(one, report))
                        .flatMap(Operation::findTask)
                        .filter(one -> one.place() == Task.Place.HOST);
        task.ifPresent(one -> requireOwn(one.machine(), user));
        return new Standing(task.isPresent() && operations.report(report));
    }

    /** The node on a server's machine must not vouch for that server. */
    private void requireOwn(String machine, User user) {
        Optional<String> node = NodeIdentity.findName(user);
        boolean server =
                operations
                        .cluster()
                        .findMachine(machine)
                        .filter(ClusterState.Machine::server)
                        .isPresent();
        if (node.isPresent() && (server || !node.get().equals(machine))) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            403, "Forbidden", "a node may run only the tasks of its own worker"));
        }
    }
}
