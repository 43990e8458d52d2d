package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pem.ClusterTrust;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The guard that lets one machine at a time act as a node. It holds the agent's requests back until
 * the node's Lease is this boot's to take, and stops the renewals if another boot takes it.
 */
public final class LeaseGuard implements LeaseExtension, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseGuard.class);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration REPORT_PERIOD = Duration.ofMinutes(1);

    private enum Requests {
        WAIT,
        FAIL,
        PASS
    }

    private final ApiClient servers;
    private final String nodeName;
    private final Consumer<String> displaced;
    private final Tasks tasks = new Tasks();

    // Guarded by this.
    private Requests requests = Requests.WAIT;
    private String failure = "";
    private LeaseHolder own;

    /** The boots from which a renewal may take the Lease; none until that is decided. */
    private List<String> replaceable = List.of();

    /**
     * @param displaced receives a message once another machine has taken the Lease
     */
    public LeaseGuard(
            ApiClient servers, String nodeName, LeaseHolder own, Consumer<String> displaced) {
        this.servers = servers;
        this.nodeName = nodeName;
        this.own = own;
        this.displaced = displaced;
    }

    public synchronized void start() {
        var state = new TakeoverState(own);
        tasks.start("lease-guard", () -> decide(state));
    }

    /** The client for the agent's parts. */
    public ApiClient client() {
        return servers.through(GuardedTransport::new);
    }

    private void decide(TakeoverState state) throws InterruptedException {
        var start = Deadline.now();
        var nextReport = Deadline.now();
        boolean logged = false;
        while (true) {
            try {
                Optional<Lease> lease =
                        servers.resource(Lease.class).find(NodeLease.NAMESPACE, nodeName);
                var outcome = state.observe(lease, start.elapsed());
                Optional<LeaseHolder> holder = lease.flatMap(LeaseHolder::find);
                if (outcome == TakeoverState.Outcome.TAKE) {
                    take(holder);
                    return;
                }
                set(Requests.WAIT, "");
                if (!logged) {
                    logged = true;
                    log.atInfo()
                            .addKeyValue("holder", holder.orElseThrow().address())
                            .log(
                                    "another machine had this node's Lease; waiting to see if it is gone");
                }
                if (outcome == TakeoverState.Outcome.DUPLICATE
                        && holder.isPresent()
                        && nextReport.passed()) {
                    nextReport = Deadline.in(REPORT_PERIOD);
                    report(holder.get(), lease.orElseThrow());
                }
            } catch (RuntimeException e) {
                // The parts log the reason with their failed requests.
                state.readFailed();
                set(Requests.FAIL, "cannot read the node's Lease: " + e.getMessage());
            }
            Thread.sleep(POLL);
        }
    }

    private synchronized void take(Optional<LeaseHolder> holder) {
        String boot = holder.map(LeaseHolder::boot).orElse(own.boot());
        own = own.after(boot.equals(own.boot()) ? holder.orElse(own).previousBoot() : boot);
        replaceable = List.of(own.boot(), boot);
        set(Requests.PASS, "");
    }

    private synchronized void set(Requests next, String reason) {
        requests = next;
        failure = reason;
        notifyAll();
    }

    private synchronized String address() {
        return own.address();
    }

    private void report(LeaseHolder holder, Lease lease) throws InterruptedException {
        log.atError()
                .addKeyValue("node", nodeName)
                .addKeyValue("holder", holder.address())
                .addKeyValue(
                        "remedy",
                        "on the copy, run `trireme leave --force` and join with another --name; or switch the other machine off, and restart this agent")
                .log("another machine runs as this node; this agent stays idle");
        String note = lease.getSpec().getRenewTime().toInstant() + " " + address();
        var _ =
                servers.resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped(nodeName),
                                PatchType.MERGE,
                                Map.of(
                                        "metadata",
                                        Map.of(
                                                "annotations",
                                                Map.of(
                                                        NodeAgentNames.DUPLICATE_ANNOTATION,
                                                        note))));
    }

    @Override
    public synchronized Runnable prepare(Lease lease) {
        LeaseHolder holder = LeaseHolder.find(lease).orElse(own);
        if (!replaceable.contains(holder.boot())) {
            String message = "the machine at " + holder.address() + " has taken this node's Lease";
            if (requests == Requests.PASS) {
                set(Requests.FAIL, message);
                displaced.accept(message);
            }
            throw new IllegalStateException(message);
        }
        own.writeTo(lease);
        return this::confirm;
    }

    private synchronized void confirm() {
        replaceable = List.of(own.boot());
    }

    private synchronized void awaitLease() throws InterruptedException {
        while (requests == Requests.WAIT) {
            wait();
        }
        if (requests == Requests.FAIL) {
            throw ApiUnreachableException.withoutEffect(failure, null);
        }
    }

    @Override
    public void close() {
        tasks.close();
        set(Requests.FAIL, "the agent is stopping");
    }

    private final class GuardedTransport implements ApiTransport {
        private final ApiTransport next;

        GuardedTransport(ApiTransport next) {
            this.next = next;
        }

        /** The agent needs the CAs to authenticate, and its Node to see that it is not offline. */
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            String path = call.pathAndQuery();
            boolean exempt =
                    call.readOnly()
                            && (path.equals(ClusterTrust.PATH)
                                    || path.equals("/api/v1/nodes/" + nodeName));
            if (!exempt) {
                awaitLease();
            }
            return next.call(call);
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            awaitLease();
            return next.stream(call);
        }

        /** The servers' transport belongs to its creator. */
        @Override
        public void close() {}
    }
}
