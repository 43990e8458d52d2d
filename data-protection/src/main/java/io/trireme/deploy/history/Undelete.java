package io.trireme.deploy.history;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClientException;
import io.trireme.deploy.config.AddonLabel;
import io.trireme.deploy.wait.Wait;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run of {@code trireme undelete}. Objects are created in the plan's order. One that fails for
 * a passing reason, such as a webhook whose pods are in the same namespace, is tried again after
 * the others.
 */
public final class Undelete {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int CONFLICTS_MAX = 10;

    /** Without these, the rest would fail or start on empty volumes. */
    private static final Set<String> PREREQUISITES =
            Set.of(
                    "namespaces",
                    CustomDefinition.RESOURCE.toString(),
                    "persistentvolumes",
                    "persistentvolumeclaims");

    private final HistoryClient api;
    private final UndeletePlan plan;
    private final PrintWriter out;
    private final Duration timeout;
    private final List<Restoration> pending = new ArrayList<>();
    private final List<Restoration> terminating = new ArrayList<>();

    /** The last problem of each object that is not back, by its label. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    /** The former UIDs of the objects that are still to be created. */
    private final Set<String> missing = new HashSet<>();

    /** Objects that cannot be finished yet, by the former UID of a missing owner. */
    private final Map<String, List<Restoration>> awaitingOwner = new HashMap<>();

    private boolean dataMissing;

    /**
     * @param timeout for each wait: for a deletion to end, for retries, and for a node
     */
    public Undelete(HistoryClient api, UndeletePlan plan, PrintWriter out, Duration timeout) {
        this.api = api;
        this.plan = plan;
        this.out = out;
        this.timeout = timeout;
    }

    /** Compares the plan with the cluster and prints it; returns whether anything is to do. */
    public boolean preview(ZoneId zone) throws IOException, InterruptedException {
        out.printf(
                "The deletion of %s began at %s (revision %s).%n",
                HistoryText.printable(plan.target()),
                HistoryText.time(plan.time(), zone),
                plan.revision());
        plan.notes().forEach(out::println);
        out.println();
        var states = new ArrayList<Map.Entry<Restoration, Restoration.State>>();
        for (UndeletePlan.Step step : plan.steps()) {
            var restoration = new Restoration(api, step, text -> print("note", step.label(), text));
            states.add(Map.entry(restoration, read(restoration)));
        }
        boolean underway =
                states.stream().anyMatch(one -> one.getValue().need() == Restoration.Need.WAIT);
        states.forEach(one -> schedule(one.getKey(), one.getValue(), underway));
        plan.left()
                .forEach(
                        left -> print("skip", left.count() + " " + left.resource(), left.reason()));
        warnOfAddons();
        out.println();
        out.flush();
        requireNamespace();
        return !pending.isEmpty();
    }

    /** An add-on repairs its claims and StatefulSets within seconds, which gives empty volumes. */
    private void warnOfAddons() {
        if (plan.steps().stream().noneMatch(step -> step.is("persistentvolumes"))) {
            return;
        }
        var addons = new TreeSet<String>();
        plan.steps().forEach(step -> AddonLabel.find(step.object()).ifPresent(addons::add));
        for (String addon : addons) {
            print(
                    "note",
                    "add-on " + addon,
                    "it creates its objects again by itself, and a new claim gets an empty volume. If `trireme addon list` has it, first run `trireme addon remove %s --keep-objects`, and delete the new claims with their workloads. Then undelete with --revision %d, and add it again"
                            .formatted(addon, plan.revision()));
        }
    }

    private void schedule(Restoration restoration, Restoration.State state, boolean underway) {
        UndeletePlan.Step step = restoration.step();
        Restoration.Need need = state.need();
        if (need == Restoration.Need.WAIT) {
            terminating.add(restoration);
        } else if (underway && state.live().at("/metadata/uid").asString("").equals(uid(step))) {
            // The deletion may still reach it, so it is read again afterwards.
            need = Restoration.Need.WAIT;
        }
        print(need.word(), step.label(), explanation(need, step));
        dataMissing |= need.leavesData();
        if (need.writes()) {
            pending.add(restoration);
            missing.add(uid(step));
        }
    }

    private static String explanation(Restoration.Need need, UndeletePlan.Step step) {
        return switch (need) {
            case CREATE -> Manifests.note(step);
            case FINISH -> "an earlier run was interrupted";
            case REBIND -> "it outlived its claim";
            case FILL -> "it exists without its settings";
            case WAIT -> "it is created once its deletion has ended";
            case EXISTS ->
                    step.is("namespaces")
                            ? "its present users get all that is created in it"
                            : "left as it is";
            case TAKEN -> "another claim has it now, so the former one stays Pending";
            case EXPIRED -> "its ttlSecondsAfterFinished has passed";
            case LOST -> step.dataLost() ? step.note() : "its provisioner is deleting the data";
            case REPLACED ->
                    "its claim was created again; delete that claim first to get this volume";
        };
    }

    private void requireNamespace() throws IOException, InterruptedException {
        Set<String> namespaces =
                pending.stream()
                        .map(one -> one.step().namespace())
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet());
        if (namespaces.size() != 1
                || plan.steps().getFirst().is("namespaces")
                || plan.steps().getFirst().is(CustomDefinition.RESOURCE.toString())) {
            return;
        }
        String name = namespaces.iterator().next();
        try {
            if (api.find("/api/v1/namespaces/" + name)
                    .filter(live -> !live.path("metadata").has("deletionTimestamp"))
                    .isEmpty()) {
                throw new IOException(
                        "namespace "
                                + name
                                + " is deleted too; create it, or run: trireme undelete namespace "
                                + name);
            }
        } catch (ApiClientException e) {
            // A caller need not be allowed to read the namespace; the creation then reports it.
            if (!e.isForbidden()) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    /**
     * Carries out what {@link #preview} printed.
     *
     * @throws IOException if not everything came back
     */
    public void run() throws IOException, InterruptedException {
        for (Restoration restoration : terminating) {
            awaitDeletion(restoration);
        }
        var retries = new ArrayList<Restoration>();
        for (Restoration restoration : pending) {
            if (PREREQUISITES.contains(restoration.step().resource())) {
                restorePrerequisite(restoration, retries);
            } else {
                attempt(restoration, retries);
            }
        }
        retry(retries);
        awaitVolumes();
        failures.forEach((label, problem) -> print("failed", label, problem));
        out.flush();
        if (!failures.isEmpty()) {
            throw new IOException(
                    "%s of %s objects are not back; remove the cause and run the command again"
                            .formatted(failures.size(), pending.size()));
        }
        requireComplete();
    }

    /**
     * @throws IOException if something that was deleted cannot come back
     */
    public void requireComplete() throws IOException {
        if (dataMissing) {
            throw new IOException("the data of a volume is not back");
        }
        if (plan.left().stream().anyMatch(left -> left.reason().equals(PastObject.UNDECRYPTABLE))) {
            throw new IOException(
                    "some objects are not back, because no key decrypts them; give the servers the old key, and run the command again");
        }
        if (!plan.complete()) {
            throw new IOException(
                    "some objects are not back, because you may not read their history");
        }
    }

    private Restoration.State read(Restoration restoration)
            throws IOException, InterruptedException {
        try {
            return restoration.read();
        } catch (ApiClientException e) {
            if (e.code() == 500) {
                // A conversion webhook may be among the deleted objects. A creation never
                // overwrites.
                return new Restoration.State(Restoration.Need.CREATE, MissingNode.getInstance());
            }
            throw new IOException(HistoryText.printable(e.getMessage()), e);
        }
    }

    private void awaitDeletion(Restoration restoration) throws IOException, InterruptedException {
        Wait wait = newWait();
        for (var state = read(restoration);
                state.need() == Restoration.Need.WAIT;
                state = read(restoration)) {
            if (!wait.pause()) {
                List<String> finalizers =
                        Stream.of("/metadata/finalizers", "/spec/finalizers")
                                .map(state.live()::at)
                                .flatMap(JsonNode::valueStream)
                                .map(one -> one.asString(""))
                                .toList();
                throw new IOException(
                        HistoryText.printable(
                                "%s is still being deleted, with the finalizers %s; nothing was created"
                                        .formatted(restoration.step().label(), finalizers)));
            }
        }
    }

    private void restorePrerequisite(Restoration restoration, List<Restoration> retries)
            throws IOException, InterruptedException {
        Wait wait = newWait();
        var again = new ArrayList<Restoration>();
        do {
            again.clear();
            attempt(restoration, again);
        } while (again.contains(restoration) && wait.pause());
        if (missing.contains(uid(restoration.step()))) {
            throw new IOException(
                    HistoryText.printable(
                            "cannot bring back %s, which the rest needs: %s"
                                    .formatted(
                                            restoration.step().label(),
                                            failures.get(restoration.step().label()))));
        }
        retries.addAll(again);
    }

    private void retry(List<Restoration> first) throws IOException, InterruptedException {
        List<Restoration> round = first;
        if (!round.isEmpty()) {
            print(
                    "retry",
                    round.size() + " objects",
                    failures.getOrDefault(round.getFirst().step().label(), ""));
        }
        for (Wait wait = newWait(); !round.isEmpty() && wait.pause(); ) {
            var next = new ArrayList<Restoration>();
            for (Restoration restoration : round) {
                attempt(restoration, next);
            }
            round = next;
        }
    }

    /** Records a failure, and adds the object to the retries if its cause may pass. */
    private void attempt(Restoration restoration, List<Restoration> retries)
            throws IOException, InterruptedException {
        try {
            restoreWhenAvailable(restoration);
        } catch (ApiClientException e) {
            failures.put(restoration.step().label(), e.getMessage());
            if (mayPass(e)) {
                retries.add(restoration);
            }
        }
        String uid = uid(restoration.step());
        if (!missing.contains(uid) && awaitingOwner.containsKey(uid)) {
            for (Restoration dependent : awaitingOwner.remove(uid)) {
                attempt(dependent, retries);
            }
        }
    }

    private static boolean mayPass(ApiClientException e) {
        return e.code() >= 500
                || e.code() == 409
                || e.getMessage().contains("status unknown for quota");
    }

    /** An outage must not change the order, or workloads could start before their Secrets exist. */
    private void restoreWhenAvailable(Restoration restoration)
            throws IOException, InterruptedException {
        Wait wait = newWait();
        int conflicts = 0;
        while (true) {
            try {
                restore(restoration);
                return;
            } catch (ApiClientException e) {
                if (e.isUnavailable() || e.isTooManyRequests() || e.code() == 504) {
                    if (!wait.pause()) {
                        throw new IOException(
                                HistoryText.printable(
                                        "stopped at %s: %s; run the command again"
                                                .formatted(
                                                        restoration.step().label(),
                                                        e.getMessage())),
                                e);
                    }
                } else if (e.code() != 409 || ++conflicts > CONFLICTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void restore(Restoration restoration) throws InterruptedException {
        UndeletePlan.Step step = restoration.step();
        Restoration.State state = restoration.read();
        if (state.need() == Restoration.Need.WAIT) {
            throw new ApiClientException(ApiStatus.unavailable("it is still being deleted"));
        }
        JsonNode live = restoration.write(state);
        if (step.is(CustomDefinition.RESOURCE.toString())
                && !CustomDefinition.of((ObjectNode) live).established()) {
            throw new ApiClientException(
                    ApiStatus.unavailable("it is not established; see its conditions"));
        }
        missing.remove(uid(step));
        failures.remove(step.label());
        dataMissing |= state.need().leavesData();
        Optional<String> owner =
                step.ownerPaths().keySet().stream().filter(missing::contains).findFirst();
        if (owner.isPresent()) {
            awaitingOwner.computeIfAbsent(owner.get(), _ -> new ArrayList<>()).add(restoration);
            failures.put(step.label(), "it was created, but its owner is not back");
        } else if (state.need().writes()) {
            restoration.finish(live);
            print("restored", step.label(), "");
        } else {
            print(state.need().word(), step.label(), explanation(state.need(), step));
        }
    }

    private void awaitVolumes() throws IOException, InterruptedException {
        Wait wait = newWait();
        for (Restoration restoration : pending) {
            while (restoration.step().is("persistentvolumes")
                    && read(restoration)
                            .live()
                            .at("/metadata/annotations")
                            .has(LocalVolumeProtocol.RESTORING)) {
                if (!wait.pause()) {
                    failures.put(
                            restoration.step().label(),
                            "its node has not confirmed that the data is back; see the volume's Events");
                    break;
                }
            }
        }
    }

    private static String uid(UndeletePlan.Step step) {
        return step.object().at("/metadata/uid").asString("");
    }

    private Wait newWait() {
        return Wait.upTo(timeout).every(PAUSE);
    }

    private void print(String word, String subject, String detail) {
        out.println(
                HistoryText.printable(
                        "  %-9s %s%s"
                                .formatted(word, subject, detail.isEmpty() ? "" : ": " + detail)));
        out.flush();
    }
}
