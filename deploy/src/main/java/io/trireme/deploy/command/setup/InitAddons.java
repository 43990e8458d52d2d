package io.trireme.deploy.command.setup;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.command.Retry;
import io.trireme.deploy.command.change.AddonOptions;
import io.trireme.operations.addons.Addons;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.ManifestFiles;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** {@code init --addon}. It does not wait for health, which may need machines that join later. */
final class InitAddons {
    @Option(
            names = "--addon",
            paramLabel = "FILE|DIR",
            description = "manifests to keep applied, as with `trireme addon add`; may be repeated")
    private List<Path> sources = new ArrayList<>();

    private final Map<String, Change> changes = new LinkedHashMap<>();

    /** Call it before the machine is changed, so that a wrong file leaves nothing behind. */
    void read() throws IOException {
        for (Path source : sources) {
            String name = ManifestFiles.name(source);
            Addons.requireValidName(name);
            String origin = source.toAbsolutePath().normalize().toString();
            var change =
                    Change.add(name, origin, ManifestFiles.read(source).pack("default"), false);
            if (changes.put(name, change) != null) {
                throw new ConfigException(
                        "two add-ons would be named " + name + "; rename " + source);
            }
        }
    }

    void submit(Path serverConfig, Consumer<String> say) throws IOException, InterruptedException {
        try (var client = new AdminClient(() -> connection(serverConfig))) {
            for (Change change : changes.values()) {
                try {
                    Change.Plan plan = plan(client, change);
                    if (plan.needed() && !plan.version().isEmpty()) {
                        say.accept(
                                "The cluster has another version of the add-on %s, and keeps it; `trireme addon add %s` shows what would change."
                                        .formatted(change.name(), change.source()));
                        continue;
                    }
                    if (plan.needed()) {
                        var _ = AddonOptions.submit(client, change, plan.version());
                    }
                } catch (IOException e) {
                    throw new IOException(
                            "the cluster is installed, but `trireme addon add %s` remains to be run: %s"
                                    .formatted(change.source(), e.getMessage()),
                            e);
                }
                say.accept("The add-on " + change.name() + " is stored; see `trireme addon list`.");
            }
        }
    }

    /**
     * A rejection is repeated too, because a new cluster raises its version just after its start.
     */
    private static Change.Plan plan(AdminClient client, Change change)
            throws IOException, InterruptedException {
        return Wait.upTo(Retry.LIMIT)
                .retry(() -> AddonOptions.plan(client, change), IOException.class::isInstance);
    }

    static Endpoint connection(Path serverConfig) {
        ServerConfig server = ServerConfig.load(serverConfig, List.of());
        return Endpoint.asAdmin(server.apiBind().reachedHere(), server.pkiDir());
    }
}
