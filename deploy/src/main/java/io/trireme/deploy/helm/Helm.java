package io.trireme.deploy.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.TextFiles;
import io.trireme.client.ApiTransport;
import io.trireme.deploy.addons.Change;
import io.trireme.deploy.addons.ChartRelease;
import io.trireme.deploy.addons.RenderedChart;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The program {@code helm}, with a private directory for a chart and its values. */
public final class Helm implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Helm limits each of its steps itself. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofDays(1);

    private static final Pattern VERSION = Pattern.compile("v?(\\d+)\\.(\\d+)");
    private static final String NEEDED =
            "charts need Helm 3.17 or later on the PATH (https://helm.sh/docs/intro/install)";

    private final String program;
    private final boolean helm3;
    private final Path directory;
    private final List<String> valueFlags = new ArrayList<>();

    private final Thread cleaner = new Thread(this::stop, "helm-cleaner");

    /** A chart on this machine. */
    public record Chart(Path path, String name, String version) {}

    /** A release, and the cluster that has it. */
    public record Release(String name, String namespace, ApiTransport cluster) {}

    private Helm(String program, boolean helm3, Path directory) {
        this.program = program;
        this.helm3 = helm3;
        this.directory = directory;
    }

    /**
     * @throws ConfigException if the program is missing or too old
     */
    public static Helm open(String program) throws IOException, InterruptedException {
        String printed;
        try {
            printed =
                    new Commands().run(List.of(program, "version", "--short"), "", TIMEOUT).strip();
        } catch (CommandException e) {
            throw new ConfigException(NEEDED + ": " + e.getMessage(), e);
        }
        var version = VERSION.matcher(printed);
        int major = version.find() ? Integer.parseInt(version.group(1)) : 0;
        if (major < 3 || (major == 3 && Integer.parseInt(version.group(2)) < 17)) {
            throw new ConfigException(NEEDED + ", not " + printed);
        }
        var helm = new Helm(program, major == 3, Files.createTempDirectory("trireme-helm-"));
        Runtime.getRuntime().addShutdownHook(helm.cleaner);
        return helm;
    }

    /** Copies the values, because a pipe can be read only once. Later ones take precedence. */
    public void addValues(String file, byte[] content) throws IOException {
        String text;
        try {
            text = TextFiles.decodeStrictly(content, file);
            JsonNode tree = YamlTrees.parseFile(content).value();
            if (!tree.isObject() && !tree.isNull()) {
                throw new ConfigException(file + " must hold a mapping of values");
            }
        } catch (IOException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (ApiStatusException e) {
            throw new ConfigException(file + ": " + e.getMessage(), e);
        }
        valueFlags.add(
                "--values="
                        + Files.writeString(
                                directory.resolve("values-" + valueFlags.size() + ".yaml"), text));
    }

    public void set(String key, String value) {
        valueFlags.add("--set=" + key + "=" + value);
    }

    /** Downloads the chart unless it is a path, so that all renderings are of the same one. */
    public Chart fetch(String reference, Optional<String> repository, Optional<String> version)
            throws IOException, InterruptedException {
        Path path = Path.of(reference).toAbsolutePath();
        boolean local = repository.isEmpty() && (Files.exists(path) || reference.matches("[./].*"));
        if (!local) {
            Path downloads = Files.createDirectory(directory.resolve("chart"));
            var _ =
                    run(
                            "fetch " + reference,
                            List.of(
                                    "pull",
                                    "--destination=" + downloads,
                                    "--repo=" + repository.orElse(""),
                                    "--version=" + version.orElse(""),
                                    "--",
                                    reference));
            try (var files = Files.list(downloads)) {
                path =
                        files.findFirst()
                                .orElseThrow(() -> new IOException("helm pull wrote no file"));
            }
        }
        JsonNode metadata =
                YamlTrees.parse(
                                run("read " + reference, List.of("show", "chart", path.toString()))
                                        .getBytes(UTF_8))
                        .value();
        var chart =
                new Chart(
                        path,
                        metadata.path("name").asString(""),
                        metadata.path("version").asString(""));
        // Helm ignores the version of a path or a URL.
        if ((local || reference.matches("https?://.*"))
                && version.filter(
                                wanted ->
                                        !wanted.replaceFirst("^v", "")
                                                .equals(chart.version().replaceFirst("^v", "")))
                        .isPresent()) {
            throw new ConfigException(
                    "the chart has version %s, not %s".formatted(chart.version(), version.get()));
        }
        return chart;
    }

    /** Whether it applies a release as the server's dry run does. */
    public boolean isServerSide(ChartRelease state) {
        return !helm3 && state.isServerSide();
    }

    /** Renders the chart twice, so that the differences show what it generates. */
    public List<RenderedChart> render(Chart chart, Release release, boolean upgrade)
            throws IOException, InterruptedException {
        var arguments = withChart(chart, "template", release.name());
        arguments.addAll(
                List.of(
                        "--is-upgrade=" + upgrade,
                        "--dry-run=server",
                        "--include-crds",
                        "--skip-tests",
                        "--disable-openapi-validation"));
        if (helm3) {
            // Without it, Helm 3 takes its own list of APIs for the cluster's.
            arguments.add("--validate");
        }
        Set<JsonNode> assumed =
                new RenderedChart(
                                run(
                                        "read the chart's CRDs",
                                        List.of("show", "crds", chart.path().toString())))
                        .definitions();
        RenderedChart first = read("render the chart", arguments, release, assumed);
        Set<JsonNode> definitions = first.definitions();
        // The values may turn off a subchart, and so its CRDs.
        if (!definitions.equals(assumed)) {
            first = read("render the chart", arguments, release, definitions);
        }
        return List.of(first, read("render the chart", arguments, release, definitions));
    }

    public RenderedChart hooks(Release release) throws IOException, InterruptedException {
        return read("read the release", List.of("get", "hooks", release.name()), release, Set.of());
    }

    /** Installs or upgrades a release, and returns Helm's warnings and the chart's notes. */
    public String upgrade(
            Chart chart, Release release, ChartRelease state, Change.Plan plan, List<String> flags)
            throws IOException, InterruptedException {
        // After a failed installation, `upgrade` would never run the install hooks.
        var arguments =
                state.exists() && !state.isInstalled()
                        ? withChart(chart, "install", release.name(), "--replace")
                        : withChart(
                                chart, "upgrade", release.name(), "--install", "--reset-values");
        arguments.add("--skip-crds");
        arguments.addAll(flags);
        if (isServerSide(state)) {
            arguments.addAll(List.of("--server-side=true", "--force-conflicts"));
        }
        return change(arguments, release, path -> state.allowsDeletion(path, plan));
    }

    public String uninstall(
            Release release, ChartRelease state, Change.Plan plan, List<String> flags)
            throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of("uninstall", release.name(), "--ignore-not-found"));
        arguments.addAll(flags);
        return change(arguments, release, path -> state.allowsDeletion(path, plan));
    }

    private List<String> withChart(Chart chart, String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(chart.path().toString(), "--take-ownership"));
        arguments.addAll(valueFlags);
        return arguments;
    }

    private RenderedChart read(
            String purpose, List<String> arguments, Release release, Set<JsonNode> definitions)
            throws IOException, InterruptedException {
        try (var proxy = new ClusterProxy(release.cluster(), definitions, Optional.empty())) {
            return new RenderedChart(run(purpose, connect(arguments, release, proxy)));
        }
    }

    private String change(List<String> arguments, Release release, ClusterProxy.Guard guard)
            throws IOException, InterruptedException {
        try (var proxy = new ClusterProxy(release.cluster(), Set.of(), Optional.of(guard))) {
            // A closed terminal would kill Helm before it records that the revision has failed.
            var result =
                    execute(
                            List.of("nohup", program),
                            connect(arguments, release, proxy),
                            CHANGE_TIMEOUT);
            String errors = result.stderr().replace(proxy.url(), "");
            if (result.exitCode() != 0) {
                throw new IOException(
                        "helm %s has failed; repeat the command once the cause is fixed:\n%s"
                                .formatted(arguments.getFirst(), errors.strip()));
            }
            return (errors + result.stdout()).strip();
        }
    }

    private List<String> connect(List<String> arguments, Release release, ClusterProxy proxy)
            throws IOException {
        Path kubeconfig = Files.createTempFile(directory, "kubeconfig-", "");
        Files.writeString(
                kubeconfig,
                """
                clusters: [{name: trireme, cluster: {server: '%s'}}]
                contexts: [{name: trireme, context: {cluster: trireme}}]
                """
                        .formatted(proxy.url()));
        // The flags override variables such as HELM_KUBECONTEXT, which may name another cluster.
        var all = new ArrayList<>(arguments);
        all.addAll(
                List.of(
                        "--namespace=" + release.namespace(),
                        "--kubeconfig=" + kubeconfig,
                        "--kube-context=trireme",
                        "--kube-apiserver="));
        return all;
    }

    private String run(String purpose, List<String> arguments) throws InterruptedException {
        var result = execute(List.of(program), arguments, TIMEOUT);
        if (result.exitCode() != 0) {
            throw new ConfigException(
                    "helm cannot %s:\n%s"
                            .formatted(
                                    purpose,
                                    result.stderr()
                                            .replaceFirst("Use --debug flag.*", "")
                                            .strip()));
        }
        return result.stdout();
    }

    private Commands.Result execute(List<String> command, List<String> arguments, Duration timeout)
            throws InterruptedException {
        var environment =
                Map.of(
                        "KUBECACHEDIR",
                        directory.resolve("cache").toString(),
                        "HELM_DEBUG",
                        "false",
                        "HELM_DRIVER",
                        "secret");
        return new Commands(command, environment, Integer.MAX_VALUE)
                .execute(arguments, "", timeout);
    }

    /** After Ctrl-C, keeps the proxy open until Helm has recorded the failure. */
    private void stop() {
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            child.destroy();
            var _ = child.onExit().completeOnTimeout(child, 10, TimeUnit.SECONDS).join();
        }
        deleteDirectory();
    }

    private void deleteDirectory() {
        try {
            PrivateFolder.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(cleaner);
        } catch (IllegalStateException _) {
            // The process is ending, and the hook runs.
            return;
        }
        deleteDirectory();
    }
}
