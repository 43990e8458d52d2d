package io.trireme.operations.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.names.Names;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.client.ApiClient;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.loop.NextChange;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.controllers.loadbalancer.AddressPool;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.AddonStore.Spec;
import io.trireme.operations.addons.AddonStore.State;
import io.trireme.operations.addons.AddonStore.Stored;
import io.trireme.operations.addons.Change.Action;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The add-ons of one server: any server plans, stores and lists them, and the leader applies. */
public final class Addons implements Feature {
    private static final Logger log = LoggerFactory.getLogger(Addons.class);

    private static final int ADDONS_MAX = 100;
    private static final int SOURCE_LENGTH_MAX = 1_000;
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final AddonStore store;
    private final ObjectReader reader;
    private final ResourceCatalog catalog;
    private final Supplier<ApiClient> admin;
    private final IngressAddon ingress;
    private volatile Failures failures = new Failures(List.of(), List.of());

    /** Spares each status the reading of all inventories, while they have these revisions. */
    private record Failures(List<Revision> revisions, List<Problem> problems) {}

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
                FeatureLoops.of(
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
        // No key announces a change of leader.
        var _ = (specs.isEmpty() ? next : next.within(POLL)).await();
        return PAUSE;
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        List<Revision> revisions = store.localRevisions();
        Failures known = failures;
        if (!known.revisions().equals(revisions)) {
            var problems =
                    localStatuses()
                            .filter(one -> one.phase() == Phase.FAILED)
                            .map(one -> "the add-on " + one.name() + " has failed")
                            .map(text -> Problem.error("addon-failed", text, "trireme addon list"));
            known = new Failures(revisions, problems.toList());
            failures = known;
        }
        return known.problems();
    }

    /** Linearizable. */
    List<AddonStatus> list() {
        store.catchUp();
        return localStatuses().toList();
    }

    private Stream<AddonStatus> localStatuses() {
        return store.localSpecs().entrySet().stream()
                .map(one -> status(one.getKey(), one.getValue()));
    }

    private AddonStatus status(String name, Spec spec) {
        State state = store.state(name, Consistency.SERIALIZABLE).value();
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
        Optional<String> release = spec.filter(Spec::isRelease).map(Spec::releaseNamespace);
        return new AddonRoutes.Context(
                release.or(() -> bundle.map(Bundle::namespace)),
                spec.isPresent()
                        && !store.unfinishedEvents(name, spec.get()).contains("post-install"),
                !bundle.flatMap(Bundle::chart).map(Bundle.Chart::valuesDigest).orElse("").isEmpty(),
                List.of(),
                Optional.of(bundle.isPresent() && release.isEmpty() ? store.manifests(name) : ""));
    }

    private Optional<Bundle> findBundle(String name) {
        try {
            return Optional.of(Bundle.unpack(store.manifests(name)));
        } catch (ConfigException _) {
            // A removal has deleted them, or the worker reports why they cannot be read.
            return Optional.empty();
        }
    }

    Change.Plan plan(Change given) throws InterruptedException {
        Optional<Spec> before = store.findSpec(given.name()).map(Stored::value);
        Change change = complete(given, before);
        Spec spec = Spec.of(change, before.map(Spec::version).orElse(""));
        var ownership = new Ownership(change.name(), spec.releaseNamespace());
        var client = new DynamicClient(admin.get());
        boolean helmHasFields = spec.isRelease() && before.map(Spec::isRelease).orElse(true);
        String manager = helmHasFields ? HelmRelease.FIELD_MANAGER : ownership.fieldManager();
        var validator =
                Optional.of(new Validator(ownership, client, manager))
                        .filter(_ -> given.flag(Change.VALIDATE));
        var planner = new ChangePlanner(ownership, client, store, validator);
        if (!change.removes()) {
            planner.planApply(Bundle.unpack(change.manifests()), this::isServed);
        }
        if (given.flag(Change.DEFAULT_NAME)
                && before.filter(old -> !old.removes()).isPresent()
                && planner.sharesNoObject()
                && !isSameFile(change.source(), before.get().source())) {
            throw new RejectedException(
                    "the add-on %1$s, from %2$s, has none of these objects. Pass --name with another name to add them, or --name %1$s to replace it. Nothing was changed"
                            .formatted(change.name(), before.get().source()));
        }
        planner.planPrune(spec, reader);
        return planner.finish(
                spec.version(),
                !before.equals(Optional.of(spec)),
                change.action() == Action.ENABLE ? ingress.notes(spec.options()) : List.of());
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
        Change whole = complete(change, before);
        if (!whole.removes()) {
            // Manifests that cannot be read must not replace the stored ones.
            var _ = Bundle.unpack(whole.manifests());
        }
        Spec spec = Spec.of(whole, submission.version());
        Revision revision = stored.map(Stored::revision).orElse(Revision.ZERO);
        if (!store.submit(change.name(), revision, spec, whole.manifests())) {
            throw new IOException("the add-on was written meanwhile");
        }
        log.atInfo()
                .addKeyValue("addon", change.name())
                .addKeyValue("action", change.action())
                .addKeyValue("user", user)
                .log("add-on submitted");
    }

    /** Adds what a change takes from the stored add-on, and a built-in add-on's manifests. */
    private Change complete(Change change, Optional<Spec> before) {
        requireAllowed(change, before);
        String name = change.name();
        var options = new TreeMap<>(before.map(Spec::options).orElse(Map.of()));
        return switch (change.action()) {
            case ADD -> change;
            case REMOVE, FORGET ->
                    new Change(
                            name,
                            change.action(),
                            before.orElseThrow().source(),
                            "",
                            options,
                            change.deleteData());
            case ENABLE -> {
                options.putAll(change.options());
                options.values().removeIf(String::isEmpty);
                String manifests = ingress.render(options).pack();
                yield new Change(name, Action.ENABLE, "built-in", manifests, options, false);
            }
        };
    }

    private void requireAllowed(Change change, Optional<Spec> before) {
        String name = change.name();
        boolean release = change.options().containsKey(Change.HELM_NAMESPACE);
        // A leader of release 0.4.0 would prune all objects, since a release stores only CRDs.
        if (release
                && before.filter(old -> !old.isRelease()).isPresent()
                && !store.store().clusterVersion().isAtLeast(ClusterVersion.HELM_HANDOVER)) {
            throw new RejectedException(
                    "handing %s over to Helm needs cluster version %s; upgrade all servers, and run `trireme upgrade finish`. Nothing was changed"
                            .formatted(name, ClusterVersion.HELM_HANDOVER));
        }
        requireValidName(name);
        if (change.source().length() > SOURCE_LENGTH_MAX) {
            throw new ConfigException("the path of the manifests is too long");
        }
        if (change.action() == Action.ENABLE && !name.equals(IngressAddon.NAME)) {
            throw new ConfigException(
                    "there is no built-in add-on %s; the only one is %s"
                            .formatted(name, IngressAddon.NAME));
        }
        if (before.isEmpty() && change.removes()) {
            throw new RejectedException(
                    "there is no add-on " + name + "; see `trireme addon list`");
        }
        if (before.isEmpty() && store.localSpecs().size() >= ADDONS_MAX) {
            throw new RejectedException("a cluster has at most " + ADDONS_MAX + " add-ons");
        }
        boolean chart =
                change.source().startsWith(AddonStatus.CHART)
                        || before.filter(Spec::isChart).isPresent();
        if (chart && !release && change.action() != Action.FORGET) {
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
