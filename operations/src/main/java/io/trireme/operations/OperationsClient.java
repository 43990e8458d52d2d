package io.trireme.operations;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.OperationRoutes.Found;
import io.trireme.operations.OperationRoutes.Offer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The calls of {@link OperationRoutes}. */
public record OperationsClient(AdminClient json) implements TaskSource {
    public Plan plan(Operations.Request request) throws IOException, InterruptedException {
        return json.post(OperationRoutes.PLAN, request, Plan.class);
    }

    /** It may be repeated. */
    public void submit(Operations.Submission submission) throws IOException, InterruptedException {
        var _ = json.post(OperationRoutes.OPERATIONS, submission, Found.class);
    }

    /**
     * @param id empty for the current or last operation
     */
    public Optional<OperationStatus> find(String id) throws IOException, InterruptedException {
        return json.get(OperationRoutes.OPERATIONS + "?id=" + id, Found.class).operation();
    }

    /** The plan of the current or last operation, which must exist. */
    public Plan lastPlan() throws IOException, InterruptedException {
        return json.get(OperationRoutes.PLAN, Plan.class);
    }

    public OperationStatus control(Operations.Control control)
            throws IOException, InterruptedException {
        return json.post(
                        OperationRoutes.CONTROL,
                        new OperationRoutes.ControlRequest(control),
                        Found.class)
                .operation()
                .orElseThrow();
    }

    /** Describes what {@link #control} would do. It only reads. */
    public List<String> preview(Operations.Control control)
            throws IOException, InterruptedException {
        OperationStatus status =
                find("").filter(one -> one.progress().phase().active())
                        .orElseThrow(() -> new RejectedException("no operation is in progress"));
        var steps =
                new ArrayList<>(new Transitions(lastPlan(), status.progress()).preview(control));
        steps.addFirst(control.name().toLowerCase(Locale.ROOT) + " the " + status.summary());
        return steps;
    }

    /** Claims the machine's task if it has one. */
    public Offer ask(String machine) throws IOException, InterruptedException {
        return json.post(
                OperationRoutes.CLAIM, new OperationRoutes.ClaimRequest(machine), Offer.class);
    }

    @Override
    public Optional<Claim> claim(Task.Place place, String machine)
            throws IOException, InterruptedException {
        if (place != Task.Place.HOST) {
            throw new IllegalArgumentException("only a server runs the tasks of " + place);
        }
        return ask(machine).claim();
    }

    @Override
    public boolean report(Report report) throws IOException, InterruptedException {
        return json.post(OperationRoutes.REPORT, report, OperationRoutes.Standing.class).proceed();
    }
}
