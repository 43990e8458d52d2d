package io.trireme.server.differential;

import static java.util.stream.Collectors.joining;

import io.trireme.server.differential.Outcome.Agreed;
import io.trireme.server.differential.Outcome.Differed;
import io.trireme.server.differential.Step.Side;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One run of a sequence in both clusters, in lockstep.
 *
 * <p>No API says that controllers are done. A step has settled when both states are equal, show no
 * pending work, and have not changed for a moment. They differ if they stay unequal for much
 * longer. Time is counted in polls, so that a pause of the machine does not count.
 */
final class Comparison {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int POLLS_UNTIL_RESYNC = 15;
    private static final int POLLS_UNTIL_DIFFERENT = 75;

    /** Longer than Kubernetes takes to delete the pods of a deleted node. */
    private static final int POLLS_WHILE_PENDING = 500;

    private static final int ROUNDS_MAX = 30;
    private static final AtomicInteger SANDBOXES = new AtomicInteger();

    private final Sequence sequence;
    private final int quietPolls;
    private Side kubernetes;
    private Side trireme;
    private int stepsBegun;

    private Comparison(Sequence sequence, int quietPolls, Sandbox kubernetes, Sandbox trireme) {
        this.sequence = sequence;
        this.quietPolls = quietPolls;
        this.kubernetes = new Side(kubernetes, new Kubelets(kubernetes), new State(kubernetes));
        this.trireme = new Side(trireme, new Kubelets(trireme), new State(trireme));
    }

    /**
     * @param quiet how long equal states must last before the next step
     */
    static Outcome run(Sequence sequence, Duration quiet, Cluster kubernetes, Cluster trireme)
            throws InterruptedException {
        String name = "s" + SANDBOXES.incrementAndGet();
        int polls = (int) quiet.dividedBy(POLL);
        var comparison = new Comparison(sequence, polls, kubernetes.add(name), trireme.add(name));
        prepare(comparison.kubernetes);
        prepare(comparison.trireme);
        var outcome = comparison.compare();
        cleanUp(comparison.kubernetes.sandbox());
        cleanUp(comparison.trireme.sandbox());
        kubernetes.remove(name);
        trireme.remove(name);
        return outcome;
    }

    private static void prepare(Side side) throws InterruptedException {
        side.sandbox().call("POST", "/api/v1/namespaces", "{'metadata':{'name':'$'}}");
        side.sandbox()
                .call(
                        "POST",
                        "/api/v1/namespaces/$/serviceaccounts",
                        "{'metadata':{'name':'default'},'automountServiceAccountToken':false}");
        for (int i = 0; i < 3; i++) {
            side.kubelets().register("$-" + i);
        }
    }

    /** Deletes what would keep controllers busy. Deleting the namespace costs far more. */
    private static void cleanUp(Sandbox sandbox) throws InterruptedException {
        for (var kind : List.of(Kind.values()).reversed()) {
            for (var object : sandbox.all(kind)) {
                String path = kind.path(sandbox.name()) + "/" + Fields.name(object);
                sandbox.call(
                        "DELETE",
                        path,
                        "{'gracePeriodSeconds':0,'propagationPolicy':'Background'}");
            }
        }
    }

    private Outcome compare() throws InterruptedException {
        var end = settle();
        while (end.isEmpty() && stepsBegun < sequence.steps().size()) {
            end = take(sequence.steps().get(stepsBegun++));
        }
        return end.orElse(new Agreed("equal throughout"));
    }

    /** Returns an outcome if the comparison ends at this step. */
    private Optional<Outcome> take(Step step) throws InterruptedException {
        if (step.type() == Step.Type.EDIT_IN_NEW_SECOND) {
            Thread.sleep(Duration.ofSeconds(1));
        }
        for (int round = 0; round < (step.type() == Step.Type.REPEATED ? ROUNDS_MAX : 1); round++) {
            var before = Bounds.of(trireme.state().all(Kind.POD));
            int expected = step.action().take(kubernetes);
            int actual = step.action().take(trireme);
            if (expected != actual) {
                return differed("Kubernetes returned %d, Trireme %d".formatted(expected, actual));
            }
            if (actual == Step.SKIPPED) {
                break;
            }
            var end = settle();
            var violation = findViolation(step, before);
            if (violation.isPresent() || end.isPresent()) {
                return violation.or(() -> end);
            }
        }
        return Optional.empty();
    }

    /** Kubernetes leaves the bounds in some cases too, such as when it scales during a rollout. */
    private Optional<Outcome> findViolation(Step step, Bounds before) {
        var seen = trireme.sandbox().takeExtremes();
        var allowed = before.widen(kubernetes.sandbox().takeExtremes());
        var workloads = trireme.state().all(sequence.subject());
        // On a machine that stalls, a node may miss its heartbeats in one cluster only.
        if (workloads.isEmpty()
                || sequence.subject() == Kind.VOLUME
                || readyNodes(trireme) != readyNodes(kubernetes)) {
            return Optional.empty();
        }
        allowed = allowed.widen(Bounds.allowedBy(sequence.subject(), workloads.getFirst()));
        boolean tooFew =
                step.type() != Step.Type.DISRUPTION && seen.availableMin() < allowed.availableMin();
        long exempt = Explanations.surgesOnLostNodes(kubernetes.state(), trireme.state());
        if (!tooFew && seen.activeMax() <= allowed.activeMax() + exempt) {
            return Optional.empty();
        }
        String text = "Trireme reached %s, beyond %s\n%s".formatted(seen, allowed, difference());
        return Optional.of(new Differed(sequence.first(stepsBegun), text, true));
    }

    private static long readyNodes(Side side) {
        return side.state().nodes().stream().filter(Fields::ready).count();
    }

    private Optional<Outcome> settle() throws InterruptedException {
        long events = -1;
        int quiet = 0;
        boolean pending = false;
        boolean resynced = false;
        for (int polls = 0; polls < 2 * POLLS_WHILE_PENDING; polls++) {
            kubernetes.kubelets().heartbeat();
            trireme.kubelets().heartbeat();
            long now = kubernetes.sandbox().events() + trireme.sandbox().events();
            quiet = now == events ? quiet + 1 : 0;
            events = now;
            if (quiet == quietPolls) {
                kubernetes = refresh(kubernetes);
                trireme = refresh(trireme);
                pending = pending(kubernetes) || pending(trireme);
                if (!pending && kubernetes.state().lines().equals(trireme.state().lines())) {
                    return Optional.empty();
                }
            }
            if (quiet == POLLS_UNTIL_RESYNC && !pending && !resynced) {
                // Kubernetes misses some events, such as a pod that leaves a budget's selector.
                kubernetes.sandbox().resync();
                resynced = true;
                events = -1;
            } else if (quiet == POLLS_UNTIL_RESYNC && !pending) {
                var reason = Explanations.find(kubernetes.state(), trireme.state());
                if (reason.isPresent()) {
                    return Optional.of(new Agreed("equal until " + reason.get()));
                }
            }
            if (quiet > (pending ? POLLS_WHILE_PENDING : POLLS_UNTIL_DIFFERENT)) {
                return differed((pending ? "work is still pending\n" : "") + difference());
            }
            Thread.sleep(POLL);
        }
        return differed("the controllers do not come to rest\n" + difference());
    }

    private static Side refresh(Side side) {
        return new Side(side.sandbox(), side.kubelets(), new State(side.sandbox()));
    }

    private static boolean pending(Side side) {
        return side.state().pending(side.kubelets());
    }

    private Optional<Outcome> differed(String text) {
        return Optional.of(new Differed(sequence.first(stepsBegun), text, false));
    }

    private String difference() {
        var expected = kubernetes.state().lines();
        var actual = trireme.state().lines();
        return only("Kubernetes", expected, actual) + only("Trireme", actual, expected);
    }

    private static String only(String cluster, List<String> own, List<String> other) {
        var lines = new ArrayList<>(own);
        other.forEach(lines::remove);
        return lines.stream()
                .map(line -> "    " + line + "\n")
                .collect(joining("", "  only in " + cluster + ":\n", ""));
    }
}
