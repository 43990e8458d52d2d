package io.trireme.deploy.command;

import io.trireme.deploy.addons.AddonRoutes.Context;
import io.trireme.deploy.addons.Addons;
import io.trireme.deploy.addons.Change;
import io.trireme.deploy.addons.ManifestFiles;
import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.helm.Helm;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The arguments of {@code addon add} that say what to add: files or a chart. */
final class AddonSource {
    private static final List<String> CHART_FLAGS =
            List.of("--repo", "--version", "--values", "--set", "--hooks", "--regenerate");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FILE|DIR",
            arity = "0..1",
            description = "YAML or JSON, a directory of such files, or - for the standard input")
    private Optional<Path> files = Optional.empty();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "the add-on's name (default: that of the file, directory or chart)")
    private Optional<String> name = Optional.empty();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description =
                    "for the objects that name none; created if missing (default: the add-on's, or default)")
    private Optional<String> namespace = Optional.empty();

    @Option(
            names = "--chart",
            paramLabel = "REF",
            description = "a Helm chart in place of files: REPO/NAME, a URL or a path; needs helm")
    private Optional<String> reference = Optional.empty();

    @Option(
            names = "--repo",
            paramLabel = "URL",
            description = "the repository in which to find the chart's name")
    private Optional<String> repository = Optional.empty();

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            arity = "0..1",
            description = "the chart's version (default: the newest)")
    private Optional<String> version = Optional.empty();

    @Option(
            names = {"-f", "--values"},
            paramLabel = "FILE",
            description = "the chart's values, or - for the standard input; may be repeated")
    private List<Path> values = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "one of the chart's values, as for helm")
    private Map<String, String> settings = Map.of();

    @Option(
            names = "--hooks",
            negatable = true,
            description = "run the chart's install or upgrade hooks (default: yes)")
    private Optional<Boolean> hooks = Optional.empty();

    @Option(
            names = "--regenerate",
            paramLabel = "WHAT",
            description =
                    "replace what the chart has generated: certificates, those of one object such as secret/NAME, or all")
    private Optional<String> regenerate = Optional.empty();

    /** Without a value and a chart, {@code --version} is the flag that every command has. */
    boolean asksForVersion() {
        return reference.isEmpty() && version.filter(String::isEmpty).isPresent();
    }

    boolean isChart() {
        return reference.isPresent();
    }

    Change read(ClusterTarget cluster, boolean deleteData, Consumer<String> say)
            throws IOException, InterruptedException {
        require(files.isPresent() != reference.isPresent(), "pass either FILE|DIR or --chart");
        for (String flag : CHART_FLAGS) {
            require(
                    reference.isPresent()
                            || !spec.commandLine().getParseResult().hasMatchedOption(flag),
                    flag + " needs --chart");
        }
        require(reference.filter(String::isBlank).isEmpty(), "--chart must not be empty");
        require(version.filter(String::isBlank).isEmpty(), "--version needs the chart's version");
        require(
                regenerate.orElse("all").matches("all|certificates|[a-z]+/.+"),
                "--regenerate must be certificates, KIND/NAME or all");
        Change change =
                files.isPresent()
                        ? readFiles(files.get(), cluster, deleteData, say)
                        : renderChart(cluster, deleteData, say);
        return change.with(Change.DEFAULT_NAME, name.isEmpty());
    }

    private Change readFiles(
            Path source, ClusterTarget cluster, boolean deleteData, Consumer<String> say)
            throws IOException, InterruptedException {
        boolean piped = source.toString().equals("-");
        if (piped && name.isEmpty()) {
            throw new ConfigException("manifests from the standard input need --name");
        }
        String addon = name.orElseGet(() -> ManifestFiles.name(source));
        Addons.requireValidName(addon);
        ManifestFiles manifests =
                piped ? ManifestFiles.read(System.in) : ManifestFiles.read(source);
        Context context = AddonOptions.context(cluster, addon);
        if (!context.outdatedServers().isEmpty()) {
            say.accept(
                    "Until all servers are upgraded, the plan may not validate fields, and --namespace must exist and be repeated.");
        }
        String origin = piped ? "stdin" : source.toAbsolutePath().normalize().toString();
        return Change.add(addon, origin, manifests.pack(namespace(context)), deleteData);
    }

    private Change renderChart(ClusterTarget cluster, boolean deleteData, Consumer<String> say)
            throws IOException, InterruptedException {
        try (var helm = Helm.open("helm");
                var client = cluster.client()) {
            addValues(helm);
            Helm.Chart chart = helm.fetch(reference.orElseThrow(), repository, version);
            String addon = name.orElse(chart.name());
            Addons.requireValidName(addon);
            Context context = AddonOptions.context(cluster, addon);
            Context.requireUpgraded("--chart", context.outdatedServers());
            String target = namespace(context);
            boolean adopts = context.namespace().isEmpty() && hasRelease(client, addon, target);
            requireContinuous(addon, context, adopts);
            if (adopts) {
                say.accept(
                        "This upgrades Helm's release %1$s. Afterwards, make Helm forget it: kubectl delete secret -n %2$s -l owner=helm,name=%1$s"
                                .formatted(addon, target));
            }
            String manifests =
                    helm.render(
                            chart,
                            new Helm.Release(addon, target, context.installed() || adopts),
                            client);
            // The reference is not stored, because a URL may hold a password.
            return Change.add(
                            addon,
                            "chart " + chart.name() + " " + chart.version(),
                            manifests,
                            deleteData)
                    .with(Change.ADOPTS_RELEASE, adopts)
                    .with(Change.HOOKS, hooks.orElse(true))
                    .with(Change.REGENERATE, regenerate.orElse(""));
        }
    }

    private void addValues(Helm helm) throws IOException {
        for (Path file : values) {
            if (Files.isDirectory(file)) {
                throw new ConfigException(file + " is a directory, not a file of values");
            }
            byte[] content =
                    file.toString().equals("-")
                            ? System.in.readAllBytes()
                            : Files.readAllBytes(file);
            // A decryption that fails leaves such input, and the chart would return to its
            // defaults.
            if (content.length == 0 && !file.toString().equals("/dev/null")) {
                throw new ConfigException(
                        "the values in "
                                + file
                                + " are empty; for the chart's defaults, pass -f /dev/null");
            }
            helm.addValues(file.toString(), content);
        }
        settings.forEach(helm::set);
    }

    /** Rejects two commands that would destroy nothing in Helm, but would here. */
    private void requireContinuous(String addon, Context context, boolean adopts) {
        if ((context.hasValues() || adopts) && values.isEmpty() && settings.isEmpty()) {
            throw new ConfigException(
                    "the earlier values of %s are not reused; pass them again, or -f /dev/null for the chart's defaults. Nothing was changed"
                            .formatted(addon));
        }
        if (name.isEmpty()
                && context.namespace().filter(old -> !old.equals(namespace(context))).isPresent()) {
            throw new ConfigException(
                    "the add-on %1$s is in the namespace %2$s. Pass --name with another name for a second copy, or --name %1$s to move it. Nothing was changed"
                            .formatted(addon, context.namespace().get()));
        }
    }

    private static boolean hasRelease(AdminClient client, String release, String namespace)
            throws IOException, InterruptedException {
        String secrets =
                "/api/v1/namespaces/"
                        + namespace
                        + "/secrets?labelSelector=owner%3Dhelm,status%3Ddeployed,name%3D"
                        + release;
        return !Retry.call(() -> client.get(secrets, JsonNode.class)).path("items").isEmpty();
    }

    private String namespace(Context context) {
        String chosen = namespace.or(context::namespace).orElse("default");
        Addons.requireValidNamespace(chosen);
        return chosen;
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
