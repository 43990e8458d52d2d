package io.trireme.deploy.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.names.Names;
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
import io.trireme.deploy.loop.NextChange;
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

    private Duration poll(AddonController controller, BooleanSupplier leads)
            throws InterruptedException {
        NextChange next = store.nextSpec();
        Map<String, Spec> specs = store.localSpecs();
        controller.step(leads.getAsBoolean(), specs);
        if (polls++ % POLLS_PER_WARNING == 0 || specs.isEmpty()) {
            failed =
                    statuses(specs).stream()
                            .filter(one -> one.phase() == Phase.FAILED)
                            .map(AddonStatus::name)
                            .toList();
        }
        return specs.isEmpty() ? next.await() : POLL;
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

    AddonRoutes.Context context(String name) {
        Optional<Spec> spec = store.findSpec(name).map(Stored::value);
        Optional<Bundle> bundle = spec.flatMap(_ -> findBundle(name));
        return new AddonRoutes.Context(
                bundle.map(Bundle::namespace)
                        .or(() -> spec.filter(Spec::isRelease).map(Spec::releaseNamespace)),
                spec.filter(one -> !store.unfinishedEvents(name, one).contains("post-install"))
                        .isPresent(),
                bundle.flatMap(Bundle::chart)
                        .filter(one -> !one.valuesDigest().isEmpty())
                        .isPresent(),
                List.of(),
                Optional.of(
                        bundle.isPresent() && !spec.get().isRelease()
                                ? store.manifests(name)
                                : ""));
    }

    private Optional<Bundle> findBundle(String name) {
        try {
            return Optional.of(Bundle.unpack(store.manifests(name)));
        } catch (ConfigException _) {
            // A removal has deleted them, or the worker reports why they cannot be read.
            return Optional.empty();
        }
    }

    Change.Plan plan(Change change) throws InterruptedException {
        Optional<Spec> before = store.findSpec(change.name()).map(Stored::value);
        String version = before.map(Spec::version).orElse("");
        Draft draft = draft(change, before, version);
        var planner =
                new ChangePlanner(
                        change,
                        new DynamicClient(admin.get()),
                        store.state(change.name(), Consistency.LINEARIZABLE).value(),
                        store.otherStates(change.name()).value(),
                        draft.spec().isRelease() && before.map(Spec::isRelease).orElse(true));
        planner.plan(draft, this::isServed, reader);
        if (change.flag(Change.DEFAULT_NAME)
                && before.filter(old -> !old.removes()).isPresent()
                && planner.sharesNoObject()
                && !isSameFile(change.source(), before.orElseThrow().source())) {
            throw new RejectedException(
                    "the add-on %1$s, from %2$s, has none of these objects. Pass --name with another name to add them, or --name %1$s to replace it. Nothing was changed"
                            .formatted(change.name(), before.orElseThrow().source()));
        }
        var notes = new ArrayList<>(planner.notes());
        if (change.action() == Action.ENABLE) {
            notes.addAll(ingress.notes(draft.spec().options()));
        }
        draft.bundle()
                .flatMap(bundle -> bundle.findMissingKinds(this::isServed))
                .ifPresent(notes::add);
        return new Change.Plan(
                version,
                !before.equals(Optional.of(draft.spec())),
                planner.steps(),
                planner.unchanged(),
                notes);
    }

    /** The path may hold a version, such as v2 or 1.4. */
    private static boolean isSameFile(String source, String earlier) {
        String version = "\\bv\\d+(\\.\\d+)*|\\d+(\\.\\d+)+";
        return source.startsWith("/")
                && source.replaceAll(version, "0.0").equals(earlier.replaceAll(version, "0.0"));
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
        // The command first has the add-on forgotten, because its objects would be pruned.
        if (draft.spec().isRelease() && before.filter(old -> !old.isRelease()).isPresent()) {
            throw new RejectedException("the servers still apply the add-on " + change.name());
        }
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
        return switch (change.action()) {
            case REMOVE, FORGET -> Draft.ofRemoval(change, before.orElseThrow(), version);
            case ADD -> Draft.ofFiles(change, Bundle.unpack(change.manifests()), version);
            case ENABLE -> {
                var options = new TreeMap<>(before.map(Spec::options).orElse(Map.of()));
                options.putAll(change.options());
                options.values().removeIf(String::isEmpty);
                yield Draft.ofBuiltIn(ingress.render(options), options, version);
            }
        };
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
        if (change.action() != Action.FORGET
                && !change.options().containsKey(Change.HELM_NAMESPACE)
                && (change.source().startsWith(AddonStatus.CHART)
                        || before.filter(old -> old.source().startsWith(AddonStatus.CHART))
                                .isPresent())) {
            throw new RejectedException(
                    name
                            + " is a chart, which needs --chart and a `trireme` command as new as the servers. Nothing was changed");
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

    public static void requireValidNamespace(String name) {
        if (!Names.dns1123Label(name).isEmpty()) {
            throw new ConfigException("\"" + name + "\" is not a valid name of a namespace");
        }
    }

    private boolean isServed(GroupVersionKind kind) {
        return catalog.definitions().stream().anyMatch(one -> one.kind().equals(kind));
    }
}
