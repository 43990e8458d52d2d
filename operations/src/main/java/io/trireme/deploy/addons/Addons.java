package io.trireme.deploy.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.names.Names;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.client.ApiClient;
import io.trireme.controllers.loadbalancer.AddressPool;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.AddonStore.State;
import io.trireme.deploy.addons.AddonStore.Stored;
import io.trireme.deploy.addons.Change.Action;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.loop.RetryLoop;
import io.trireme.deploy.report.Problem;
import io.trireme.deploy.report.ServerReports;
import io.trireme.deploy.report.StatusSource;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The add-ons of one server: any server plans, stores and lists them, and the leader applies. */
public final class Addons implements StatusSource {
    private static final Logger log = LoggerFactory.getLogger(Addons.class);

    private static final int ADDONS_MAX = 100;
    private static final int SOURCE_LENGTH_MAX = 1_000;
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int POLLS_PER_WARNING = 5;

    private final AddonStore store;
    private final ObjectReader reader;
    private final ResourceCatalog catalog;
    private final Supplier<ApiClient> admin;
    private final IngressAddon ingress;
    private volatile List<String> failed = List.of();
    private long polls;

    /** The result of a change, before it is stored. */
    private record Draft(
            Spec spec, String manifests, Optional<Bundle> bundle, List<String> notes) {}

    /**
     * @param store encrypts what it writes
     * @param admin blocks until the API server is open
     */
    public Addons(
            Store store,
            ObjectReader reader,
            ResourceCatalog catalog,
            Supplier<ApiClient> admin,
            Optional<AddressPool> pool) {
        this.store = new AddonStore(store);
        this.reader = reader;
        this.catalog = catalog;
        this.admin = admin;
        this.ingress = new IngressAddon(pool, reader);
    }

    /** Starts the controller. Call it once the catalog has the custom resources. */
    public AutoCloseable start(BooleanSupplier leads) {
        var controller = new AddonController(store, admin.get(), reader, this::isServed);
        var loop =
                new RetryLoop(
                        "addons", "cannot read the add-ons", POLL, () -> poll(controller, leads));
        loop.start();
        return () -> {
            loop.close();
            controller.close();
        };
    }

    private Duration poll(AddonController controller, BooleanSupplier leads) {
        Map<String, Spec> specs = store.localSpecs();
        controller.step(leads.getAsBoolean(), specs);
        if (polls++ % POLLS_PER_WARNING == 0) {
            failed =
                    statuses(specs).stream()
                            .filter(one -> one.phase() == Phase.FAILED)
                            .map(AddonStatus::name)
                            .toList();
        }
        return POLL;
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return failed.stream()
                .map(name -> "the add-on " + name + " has failed")
                .map(text -> Problem.error("addon-failed", text, "trireme addon list"))
                .toList();
    }

    /** Linearizable. */
    List<AddonStatus> list() {
        store.catchUp();
        return statuses(store.localSpecs());
    }

    private List<AddonStatus> statuses(Map<String, Spec> specs) {
        var statuses = new ArrayList<AddonStatus>();
        specs.forEach(
                (name, spec) ->
                        statuses.add(
                                status(
                                        name,
                                        spec,
                                        store.state(name, Consistency.SERIALIZABLE).value())));
        return statuses;
    }

    private static AddonStatus status(String name, Spec spec, State state) {
        boolean current = state.version().equals(spec.version());
        Phase phase = current ? state.phase() : Phase.PROGRESSING;
        return new AddonStatus(
                name,
                spec.source(),
                spec.version(),
                spec.removes() && phase != Phase.FAILED ? Phase.REMOVING : phase,
                state.inventory().size(),
                current ? state.findings() : List.of(),
                current ? state.kept().stream().map(ObjectRef::toString).toList() : List.of(),
                spec.options());
    }

    Change.Plan plan(Change change) throws InterruptedException {
        Optional<Spec> before = store.findSpec(change.name()).map(Stored::value);
        String version = before.map(Spec::version).orElse("");
        Draft draft = draft(change, before, version);
        var planner =
                new ChangePlanner(
                        new Ownership(change.name()),
                        new DynamicClient(admin.get()),
                        store.state(change.name(), Consistency.LINEARIZABLE).value(),
                        store.otherStates(change.name()).value());
        if (draft.bundle().isPresent()) {
            Bundle bundle = draft.bundle().get();
            planner.planApply(bundle.select(this::isServed), bundle.namespace());
            bundle.manifests().forEach(planner::planSkippedHook);
        }
        if (change.action() == Action.FORGET) {
            planner.planForget();
        } else {
            planner.planPrune(reader, change.deleteData());
        }
        return new Change.Plan(
                version,
                !before.equals(Optional.of(draft.spec())),
                planner.steps(),
                planner.unchanged(),
                draft.notes());
    }

    void submit(Change.Submission submission, String user) throws IOException {
        Change change = submission.change();
        if (!submission.version().matches("[0-9a-f-]{36}")) {
            throw new ConfigException("the version must be a UUID");
        }
        Optional<Stored<Spec>> stored = store.findSpec(change.name());
        Optional<Spec> before = stored.map(Stored::value);
        String version = before.map(Spec::version).orElse("");
        if (version.equals(submission.version()) || (change.removes() && before.isEmpty())) {
            return;
        }
        if (!version.equals(submission.planned())) {
            throw new RejectedException(
                    "the add-on "
                            + change.name()
                            + " has changed since the plan; run the command again");
        }
        Draft draft = draft(change, before, submission.version());
        Revision revision = stored.map(Stored::revision).orElse(Revision.ZERO);
        if (!store.submit(change.name(), revision, draft.spec(), draft.manifests())) {
            throw new IOException("the add-on was written meanwhile");
        }
        log.atInfo()
                .addKeyValue("addon", change.name())
                .addKeyValue("action", change.action())
                .addKeyValue("user", user)
                .log("add-on submitted");
    }

    private Draft draft(Change change, Optional<Spec> before, String version) {
        requireAllowed(change, before);
        if (change.removes()) {
            Spec old = before.orElseThrow();
            var spec =
                    new Spec(
                            version,
                            change.action(),
                            old.source(),
                            "",
                            Map.of(),
                            change.deleteData());
            return new Draft(spec, "", Optional.empty(), List.of());
        }
        if (change.action() == Action.ADD) {
            Bundle given = Bundle.unpack(change.manifests());
            // The hooks are not stored, because a leader that runs 0.3.0 would apply them.
            Bundle kept = given.withoutSkippedHooks();
            String packed = kept.equals(given) ? change.manifests() : kept.pack();
            var spec =
                    new Spec(
                            version,
                            Action.ADD,
                            change.source(),
                            Sha256.hex(packed),
                            Map.of(),
                            change.deleteData());
            return new Draft(spec, packed, Optional.of(given), List.of());
        }
        var options = new TreeMap<>(before.map(Spec::options).orElse(Map.of()));
        options.putAll(change.options());
        options.values().removeIf(String::isEmpty);
        Bundle bundle = ingress.render(options);
        String packed = bundle.pack();
        var spec = new Spec(version, Action.ENABLE, "built-in", Sha256.hex(packed), options, false);
        return new Draft(spec, packed, Optional.of(bundle), ingress.notes(options));
    }

    private void requireAllowed(Change change, Optional<Spec> before) {
        String name = change.name();
        if (!store.store().clusterVersion().isAtLeast(ClusterVersion.OPERATIONS)) {
            throw new RejectedException(
                    "add-ons need cluster version %s; upgrade all servers, and run `trireme upgrade finish`"
                            .formatted(ClusterVersion.OPERATIONS));
        }
        requireValidName(name);
        if (change.source().length() > SOURCE_LENGTH_MAX) {
            throw new ConfigException("the path of the manifests is too long");
        }
        if (change.action() == Action.ENABLE && !name.equals(IngressAddon.NAME)) {
            throw new ConfigException(
                    "there is no built-in add-on "
                            + name
                            + "; the only one is "
                            + IngressAddon.NAME);
        }
        if (before.isEmpty() && change.removes()) {
            throw new RejectedException(
                    "there is no add-on " + name + "; see `trireme addon list`");
        }
        if (before.isEmpty() && store.localSpecs().size() >= ADDONS_MAX) {
            throw new RejectedException("a cluster has at most " + ADDONS_MAX + " add-ons");
        }
        if (!change.removes()
                && before.filter(old -> !old.removes() && old.action() != change.action())
                        .isPresent()) {
            throw new RejectedException(
                    change.action() == Action.ADD
                            ? "the built-in add-on " + name + " is enabled; pass another --name"
                            : "an add-on from files is named " + name + "; remove it first");
        }
    }

    /**
     * @throws ConfigException unless the name can be the value of a label
     */
    public static void requireValidName(String name) {
        if (!Names.dns1123Label(name).isEmpty()) {
            throw new ConfigException(
                    "\"%s\" is not a valid name of an add-on; use up to 63 lower-case letters, digits and hyphens"
                            .formatted(name));
        }
    }

    private boolean isServed(GroupVersionKind kind) {
        return catalog.definitions().stream().anyMatch(one -> one.kind().equals(kind));
    }
}
