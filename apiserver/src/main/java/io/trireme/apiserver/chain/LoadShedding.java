package io.trireme.apiserver.chain;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.WaitingTime;
import io.trireme.apiserver.flowcontrol.FlowControl;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.common.overload.LoadShedder;
import io.trireme.common.overload.LoadShedder.Ticket;
import io.trireme.serving.http.RequestHandler.Target;

import java.lang.ScopedValue.CallableOp;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * The step that sheds requests whose clients give up. Priority and fairness cannot do that: its
 * seats are fixed, and a small server takes seconds to serve them all.
 */
final class LoadShedding {
    private static final GroupResource LEASES = new GroupResource("coordination.k8s.io", "leases");

    private final LoadShedder shedder;
    private final long waitMaxNanos;

    /** No user can put a limit on another, and a slow webhook limits no other resource. */
    private record FlowKey(String user, String verb, GroupResource resource, String subresource) {}

    LoadShedding(RequestLimits limits, LabelledMetrics metrics, LongSupplier nanoTime) {
        var shed =
                metrics.counter(
                        "trireme_apiserver_shed_requests_total",
                        "Requests that were dropped before they had any effect.");
        shed.initialize();
        this.shedder = new LoadShedder(nanoTime, shed::increment);
        this.waitMaxNanos = limits.queueWaitMax().toNanos();
    }

    /**
     * Runs the remaining steps when the request has its turn.
     *
     * @throws ApiStatusException 429 if the request is shed
     */
    ApiReply run(
            ApiRequest request,
            RequestInfo info,
            User user,
            Target client,
            CallableOp<ApiReply, InterruptedException> steps)
            throws InterruptedException {
        // Even a late renewal of a Lease shows that its holder is alive.
        if (!info.resourceRequest() || info.longRunning() || info.groupResource().equals(LEASES)) {
            return steps.call();
        }
        var flow = new FlowKey(user.name(), info.verb(), info.groupResource(), info.subresource());
        try (var ticket = shedder.enter(flow, request.body().length)) {
            client.whenClientGone(ticket::abandon);
            if (!awaitTurn(ticket) || ticket.shedIfAbandoned()) {
                throw FlowControl.tooManyRequests();
            }
            return ticket.call(steps);
        }
    }

    /**
     * Checks this thread's request again, after it has waited elsewhere.
     *
     * @throws ApiStatusException 429 if its client has given up
     */
    static void requireClient() {
        if (LoadShedder.findCurrent().map(Ticket::shedIfAbandoned).orElse(false)) {
            throw FlowControl.tooManyRequests();
        }
    }

    private boolean awaitTurn(Ticket ticket) throws InterruptedException {
        try (var _ = WaitingTime.start()) {
            return ticket.admitted().get(waitMaxNanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("admission never fails", e);
        }
    }
}
