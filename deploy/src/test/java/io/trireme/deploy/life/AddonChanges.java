package io.trireme.deploy.life;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.client.ApiClient;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.operations.addons.AddonRoutes;
import io.trireme.operations.addons.AddonStatus;
import io.trireme.operations.addons.Addons;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.ManifestFiles;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * {@code trireme addon add} and {@code remove}. Each version changes one object, adds one and drops
 * one.
 */
final class AddonChanges implements Feature {
    private static final String NAME = "shop";
    private static final GroupResource SECRETS = new GroupResource("", "secrets");
    private static final String MANIFESTS =
            """
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: always}, type: VERSION}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: VERSION}, type: VERSION}
            """;

    private final World world;
    private int version;

    /** The sources that must be listed, if this round's command has succeeded. */
    private Optional<List<String>> promised = Optional.empty();

    private int losses;

    AddonChanges(World world) {
        this.world = world;
    }

    @Override
    public void start(ServerProcess server) {
        var addons =
                new Addons(
                        server.encryption().store(),
                        server.objects(),
                        BuiltInKinds::definitions,
                        () -> new ApiClient(server.transport()),
                        Optional.empty());
        server.addRoutes(new AddonRoutes(addons)::before);
        server.sources().add(addons);
        server.whenReady(() -> server.own(addons.start(server::leads)));
    }

    @Override
    public List<Step> steps() {
        return List.of(new SimpleStep(StepTypes.ADD_ON, this::prepare, this::change, _ -> {}));
    }

    @Override
    public void begin(Round round) {
        promised = Optional.empty();
        losses = world.possibleLosses();
    }

    private void prepare(StepContext context) {
        if (version == 0) {
            world.administrator().prepare("addon add beforehand", () -> submit(nextVersion()));
        }
    }

    private void change(StepContext context) throws IOException {
        boolean removes = context.planned().variant() % 4 == 3;
        Change change = removes ? Change.remove(NAME, false, false) : nextVersion();
        if (world.administrator().type(context, () -> submit(change))) {
            promised = Optional.of(removes ? List.of() : List.of("v" + version));
        }
    }

    private Change nextVersion() throws IOException {
        String source = "v" + ++version;
        return Change.add(
                NAME,
                source,
                ManifestFiles.read(
                                new ByteArrayInputStream(
                                        MANIFESTS
                                                .replace("VERSION", source)
                                                .getBytes(StandardCharsets.UTF_8)))
                        .pack(NAME),
                false);
    }

    private void submit(Change change) throws IOException, InterruptedException {
        AdminClient client = world.administrator().client();
        var plan =
                Administrator.retry(() -> client.post(AddonRoutes.PLAN, change, Change.Plan.class));
        var submission =
                new Change.Submission(change, plan.version(), UUID.randomUUID().toString());
        var _ =
                Administrator.retry(() ->
                        client.post(AddonRoutes.ADDONS, submission, AddonRoutes.Listing.class));
        Wait.upTo(Duration.ofSeconds(20))
                .until("the add-on", () -> isHealthy(Administrator.retry(this::list)));
    }

    private List<AddonStatus> list() throws IOException, InterruptedException {
        return world.administrator()
                .client()
                .get(AddonRoutes.ADDONS, AddonRoutes.Listing.class)
                .addons();
    }

    private static boolean isHealthy(List<AddonStatus> addons) {
        return addons.stream().allMatch(one -> one.phase() == AddonStatus.Phase.HEALTHY);
    }

    @Override
    public List<OperationResult> results() throws IOException, InterruptedException {
        if (version == 0) {
            return List.of();
        }
        List<AddonStatus> addons = list();
        var objects = new TreeMap<String, String>();
        objects.put(
                "the manifests",
                addons.stream()
                        .map(one -> "always=%1$s, %1$s=%1$s".formatted(one.source()))
                        .toList()
                        .toString());
        for (ServerProcess server : world.servers()) {
            objects.put(
                    server.name(),
                    server.objects().stream(SECRETS, NAME)
                            .map(one ->
                                    one.at("/metadata/name").asString()
                                            + "="
                                            + one.path("type").asString())
                            .toList()
                            .toString());
        }
        List<String> sources = addons.stream().map(AddonStatus::source).toList();
        boolean kept = losses != world.possibleLosses() || promised.orElse(sources).equals(sources);
        return List.of(
                new OperationResult("the add-ons " + addons, kept && isHealthy(addons), objects));
    }
}
