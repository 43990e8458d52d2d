package io.trireme.protection.history;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.text.TerminalText;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClientException;
import io.trireme.config.AddonLabel;
import io.trireme.config.wait.Wait;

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
import java.util.stream.Stream;

/**
 * One run of {@code trireme undelete}. Objects are created in the plan's order. One that fails for
 * a passing reason, such as a webhook whose pods are in the same namespace, is tried again after
 * the others.
 */
public final class Undelete {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int CONFLICTS_MAX = 10;
    private static final String WAITS = "it is created once its deletion has ended";

    /** Without these, the rest would fail or start on empty volumes. */
    private static final Set<String> PREREQUISITES =
            Set.of(
                    "namespaces",
                    CustomDefinition.RESOURCE.toString(),
                    "persistentvolumes",
                    "persistentvolumeclaims");

    /**
     * What is kept in memory of a step. Its object is read from the plan for each use.
     *
     * @param namespace for a namespace, its name
     */
    private record Item(int index, String resource, String namespace, String label, String uid) {
        static Item of(int index, UndeletePlan.Step step) {
            return new Item(
                    index,
                    step.resource(),
                    step.is("namespaces") ? step.name() : step.namespace(),
                    step.label(),
                    step.uid());
        }
    }

    /**
     * A step as the preview found it.
     *
     * @param survives whether the archived object itself still exists
     */
    private record Finding(Item item, Restoration.Need need, boolean survives, String detail) {}

    private final HistoryClient api;
    private final UndeletePlan plan;
    private final PrintWriter out;
    private final Duration timeout;
    private final NamespaceCheck namespaces;
    private final List<Item> pending = new ArrayList<>();
    private final List<Item> terminating = new ArrayList<>();

    /** The last problem of each object that is not back, by its label. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    /** The former UIDs of the objects that are still to be created. */
    private final Set<String> missing = new HashSet<>();

    /** Objects that cannot be finished yet, by the former UID of a missing owner. */
    private final Map<String, List<Item>> awaitingOwner = new HashMap<>();

    private boolean dataMissing;

    /** What to do if a namespace has been created again since the deletion. */
    public enum RecreatedNamespace {
        REFUSE,
        ALLOW
    }

    /**
     * @param timeout for each wait: for a deletion to end, for retries, and for a node
     */
    public Undelete(
            HistoryClient api,
            UndeletePlan plan,
            PrintWriter out,
            Duration timeout,
            RecreatedNamespace recreated) {
        this.api = api;
        this.plan = plan;
        this.out = out;
        this.timeout = timeout;
        this.namespaces =
                new NamespaceCheck(
                        api, plan.namespaceUids(), recreated == RecreatedNamespace.ALLOW);
    }

    /** Compares the plan with the cluster and prints it; returns whether anything is to do. */
    public boolean preview(ZoneId zone) throws IOException, InterruptedException {
        out.printf(
                "The deletion of %s began at %s (revision %s).%n",
                TerminalText.printable(plan.target()),
                HistoryText.time(plan.time(), zone),
                plan.revision());
        plan.notes().forEach(out::println);
        out.println();
        out.flush();
        var findings = new ArrayList<Finding>();
        var addons = new TreeSet<String>();
        for (int i = 0; i < plan.steps().size(); i++) {
            Restoration restoration = restoration(i);
            UndeletePlan.Step step = restoration.step();
            Restoration.State state = read(restoration);
            findings.add(
                    new Finding(
                            Item.of(i, step),
                            state.need(),
                            state.live().at("/metadata/uid").asString("").equals(step.uid()),
                            explanation(state.need(), step)));
            AddonLabel.find(step.object()).ifPresent(addons::add);
        }
        boolean underway = findings.stream().anyMatch(one -> one.need() == Restoration.Need.WAIT);
        findings.stream()
                .filter(one -> one.need() == Restoration.Need.WAIT)
                .map(Finding::item)
                .forEach(terminating::add);
        // The deletion may still reach a survivor, so it is read again afterwards.
        findings.replaceAll(one ->
                underway && one.survives()
                        ? new Finding(one.item(), Restoration.Need.WAIT, true, WAITS)
                        : one);
        findings.forEach(this::schedule);
        requireNamespaces(findings.getFirst().item());
        findings.forEach(one -> print(one.need().word(), one.item().label(), one.detail()));
        plan.left()
                .forEach(
                        left -> print("skip", left.count() + " " + left.resource(), left.reason()));
        if (findings.stream().anyMatch(one -> one.item().resource().equals("persistentvolumes"))) {
            warnOfAddons(addons);
        }
        out.println();
        out.flush();
        return !pending.isEmpty();
    }

    /** An add-on repairs its claims and StatefulSets within seconds, which gives empty volumes. */
    private void warnOfAddons(Set<String> addons) {
        for (String addon : addons) {
            print(
                    "note",
                    "add-on " + addon,
                    "it creates its objects again by itself, and a new claim gets an empty volume. If `trireme addon list` has it, first run `trireme addon remove %s --keep-objects`, and delete the new claims with their workloads. Then undelete with --revision %d, and add it again"
                            .formatted(addon, plan.revision()));
        }
    }

    private Restoration restoration(int index) {
        UndeletePlan.Step step = plan.steps().get(index);
        return new Restoration(api, step, text -> print("note", step.label(), text));
    }

    private void schedule(Finding finding) {
        Item item = finding.item();
        dataMissing |= finding.need().leavesData();
        if (finding.need().writes()) {
            pending.add(item);
            missing.add(item.uid());
        }
    }

    private static String explanation(Restoration.Need need, UndeletePlan.Step step) {
        return switch (need) {
            case CREATE -> Manifests.note(step);
            case FINISH -> "an earlier run was interrupted";
            case REBIND -> "it outlived its claim";
            case FILL -> "it exists without its settings";
            case WAIT -> WAITS;
            case EXISTS -> "left as it is";
            case SUPERSEDED -> "its workload exists again";
            case TAKEN -> "another claim has it now, so the former one stays Pending";
            case EXPIRED -> "its ttlSecondsAfterFinished has passed";
            case LOST -> step.dataLost() ? step.note() : "its provisioner is deleting the data";
            case REPLACED ->
                    "its claim was created again; delete that claim first to get this volume";
        };
    }

    /** Only a namespace brings itself back, and a CRD's objects may outlast some of theirs. */
    private void requireNamespaces(Item first) throws IOException, InterruptedException {
        boolean mayBeGone =
                first.resource().equals("namespaces")
                        || first.resource().equals(CustomDefinition.RESOURCE.toString());
        try {
            for (String name : pending.stream().map(Item::namespace).distinct().toList()) {
                if (!name.isEmpty() && !namespaces.admits(name) && !mayBeGone) {
                    throw new IOException(
                            "namespace %s is deleted too; run `trireme undelete namespace %1$s`, or create it and add %s"
                                    .formatted(name, NamespaceCheck.OPTION));
                }
            }
        } catch (ApiClientException e) {
            throw new IOException(TerminalText.printable(e.getMessage()), e);
        }
    }

    /**
     * Carries out what {@link #preview} printed.
     *
     * @throws IOException if not everything came back
     */
    public void run() throws IOException, InterruptedException {
        for (Item item : terminating) {
            awaitDeletion(restoration(item.index()));
        }
        var retries = new ArrayList<Item>();
        for (Item item : pending) {
            if (PREREQUISITES.contains(item.resource())) {
                restorePrerequisite(item, retries);
            } else {
                attempt(item, retries);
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
            throw new IOException(TerminalText.printable(e.getMessage()), e);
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
                        TerminalText.printable(
                                "%s is still being deleted, with the finalizers %s; nothing was created"
                                        .formatted(restoration.step().label(), finalizers)));
            }
        }
    }

    private void restorePrerequisite(Item item, List<Item> retries)
            throws IOException, InterruptedException {
        Wait wait = newWait();
        var again = new ArrayList<Item>();
        do {
            again.clear();
            attempt(item, again);
        } while (again.contains(item) && wait.pause());
        if (missing.contains(item.uid())) {
            throw new IOException(
                    TerminalText.printable(
                            "cannot bring back %s, which the rest needs: %s"
                                    .formatted(item.label(), failures.get(item.label()))));
        }
        retries.addAll(again);
    }

    private void retry(List<Item> first) throws IOException, InterruptedException {
        List<Item> round = first;
        if (!round.isEmpty()) {
            print(
                    "retry",
                    round.size() + " objects",
                    failures.getOrDefault(round.getFirst().label(), ""));
        }
        for (Wait wait = newWait(); !round.isEmpty() && wait.pause(); ) {
            var next = new ArrayList<Item>();
            for (Item item : round) {
                attempt(item, next);
            }
            round = next;
        }
    }

    /** Records a failure, and adds the object to the retries if its cause may pass. */
    private void attempt(Item item, List<Item> retries) throws IOException, InterruptedException {
        try {
            restoreWhenAvailable(item);
        } catch (ApiClientException e) {
            if (e.isForbidden() && item.resource().equals("controllerrevisions.apps")) {
                // A namespace's admin may not create them. A workload that needs one fails.
                print("note", item.label(), "it is not restored: " + e.getMessage());
                return;
            }
            failures.put(item.label(), e.getMessage());
            if (mayPass(e)) {
                retries.add(item);
            }
        }
        String uid = item.uid();
        if (!missing.contains(uid) && awaitingOwner.containsKey(uid)) {
            for (Item dependent : awaitingOwner.remove(uid)) {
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
    private void restoreWhenAvailable(Item item) throws IOException, InterruptedException {
        Wait wait = newWait();
        int conflicts = 0;
        while (true) {
            try {
                restore(item);
                return;
            } catch (ApiClientException e) {
                if (e.isUnavailable() || e.isTooManyRequests() || e.code() == 504) {
                    // A write whose server fell silent may end the next server too.
                    if (e.reason().equals(HistoryClient.NO_RESPONSE) || !wait.pause()) {
                        throw new IOException(
                                TerminalText.printable(
                                        "stopped at %s: %s; run the command again"
                                                .formatted(item.label(), e.getMessage())),
                                e);
                    }
                } else if (e.code() != 409 || ++conflicts > CONFLICTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void restore(Item item) throws IOException, InterruptedException {
        Restoration restoration = restoration(item.index());
        UndeletePlan.Step step = restoration.step();
        Restoration.State state = restoration.read();
        if (state.need() == Restoration.Need.WAIT) {
            throw new ApiClientException(ApiStatus.unavailable("it is still being deleted"));
        }
        if (!item.namespace().isEmpty()) {
            // It may have been created since the preview. If it is gone, the write reports that.
            var _ = namespaces.admits(item.namespace());
        }
        JsonNode live = restoration.write(state);
        if (step.is(CustomDefinition.RESOURCE.toString())
                && !CustomDefinition.of((ObjectNode) live).established()) {
            throw new ApiClientException(
                    ApiStatus.unavailable("it is not established; see its conditions"));
        }
        missing.remove(item.uid());
        failures.remove(step.label());
        dataMissing |= state.need().leavesData();
        Optional<String> owner =
                step.ownerPaths().keySet().stream().filter(missing::contains).findFirst();
        if (owner.isPresent()) {
            awaitingOwner.computeIfAbsent(owner.get(), _ -> new ArrayList<>()).add(item);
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
        for (Item item : pending) {
            while (item.resource().equals("persistentvolumes")
                    && read(restoration(item.index()))
                            .live()
                            .at("/metadata/annotations")
                            .has(LocalVolumeProtocol.RESTORING)) {
                if (!wait.pause()) {
                    failures.put(
                            item.label(),
                            "its node has not confirmed that the data is back; see the volume's Events");
                    break;
                }
            }
        }
    }

    private Wait newWait() {
        return Wait.upTo(timeout).every(PAUSE);
    }

    private void print(String word, String subject, String detail) {
        out.println(
                TerminalText.printable(
                        "  %-9s %s%s"
                                .formatted(word, subject, detail.isEmpty() ? "" : ": " + detail)));
        out.flush();
    }
}
