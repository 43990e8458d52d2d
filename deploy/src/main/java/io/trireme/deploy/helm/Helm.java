package io.trireme.deploy.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.operations.addons.ChartRelease;
import io.trireme.operations.addons.ManifestFiles;
import io.trireme.operations.addons.RenderedChart;
import io.trireme.operations.addons.RenderedChart.Kind;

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
import java.util.stream.Stream;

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

    /** Later values take precedence. */
    public void addValues(List<Path> files, Map<String, String> settings) throws IOException {
        for (Path file : files) {
            valueFlags.add("--values=" + copy(file));
        }
        settings.forEach((key, value) -> valueFlags.add("--set=" + key + "=" + value));
    }

    /** Copies the values, because a pipe can be read only once. */
    private Path copy(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new ConfigException(file + " is a directory, not a file of values");
        }
        String name = file.toString();
        byte[] content = name.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(file);
        // A decryption that fails leaves such input, and the chart would return to its defaults.
        if (content.length == 0 && !name.equals("/dev/null")) {
            throw new ConfigException(
                    "the values in %s are empty; for the chart's defaults, pass -f /dev/null"
                            .formatted(file));
        }
        String text = ManifestFiles.decode(content, name);
        try {
            JsonNode tree = YamlTrees.parseFile(content).value();
            if (!tree.isObject() && !tree.isNull()) {
                throw new ConfigException(file + " must hold a mapping of values");
            }
        } catch (ApiStatusException e) {
            throw new ConfigException(file + ": " + e.getMessage().replaceFirst("^yaml: ", ""), e);
        }
        return Files.writeString(directory.resolve("values-" + valueFlags.size() + ".yaml"), text);
    }

    /** Downloads the chart unless it is a path, so that all renderings are of the same one. */
    public Chart fetch(String reference, Optional<String> repository, Optional<String> version)
            throws IOException, InterruptedException {
        Path path = Path.of(reference).toAbsolutePath();
        boolean local = repository.isEmpty() && (Files.exists(path) || reference.matches("[./].*"));
        if (!local) {
            path = pull(reference, repository.orElse(""), version.orElse(""));
        }
        String shown = run("read " + reference, List.of("show", "chart", path.toString()));
        JsonNode metadata = YamlTrees.parse(shown.getBytes(UTF_8)).value();
        String actual = metadata.path("version").asString("");
        // Helm ignores the version of a path or a URL.
        if ((local || reference.matches("https?://.*"))
                && !version.orElse(actual)
                        .matches("v?" + Pattern.quote(actual.replaceFirst("^v", "")))) {
            throw new ConfigException(
                    "the chart has version %s, not %s".formatted(actual, version.get()));
        }
        return new Chart(path, metadata.path("name").asString(""), actual);
    }

    private Path pull(String reference, String repository, String version)
            throws IOException, InterruptedException {
        Path downloads = Files.createDirectory(directory.resolve("chart"));
        var arguments = new ArrayList<>(List.of("pull", "--destination=" + downloads));
        arguments.addAll(List.of("--repo=" + repository, "--version=" + version, "--", reference));
        var _ = run("fetch " + reference, arguments);
        try (var files = Files.list(downloads)) {
            return files.findFirst().orElseThrow(() -> new IOException("helm pull wrote no file"));
        }
    }

    /** Whether it applies a release as the server's dry run does. */
    public boolean isServerSide(ChartRelease release) {
        return !helm3 && release.isServerSide();
    }

    /** Renders the chart twice, so that the differences show what it generates. */
    public List<RenderedChart> render(Chart chart, ChartRelease release)
            throws IOException, InterruptedException {
        String crds =
                run("read the chart's CRDs", List.of("show", "crds", chart.path().toString()));
        Set<Kind> assumed = new RenderedChart(crds).kinds();
        RenderedChart first = render(chart, release, assumed);
        Set<Kind> kinds = first.kinds();
        // The values may turn off a subchart, and so its CRDs.
        if (!kinds.equals(assumed)) {
            first = render(chart, release, kinds);
        }
        return List.of(first, render(chart, release, kinds));
    }

    private RenderedChart render(Chart chart, ChartRelease release, Set<Kind> kinds)
            throws IOException, InterruptedException {
        var arguments = withChart(chart, "template", release.name(), "--dry-run=server");
        arguments.addAll(List.of("--include-crds", "--skip-tests", "--disable-openapi-validation"));
        arguments.add("--is-upgrade=" + release.isInstalled());
        if (helm3) {
            // Without it, Helm 3 takes its own list of APIs for the cluster's.
            arguments.add("--validate");
        }
        try (var proxy = new ClusterProxy(release.cluster(), kinds, Optional.empty())) {
            arguments.addAll(connect(release, proxy));
            return new RenderedChart(run("render the chart", arguments));
        }
    }

    /** Installs or upgrades a release, and returns Helm's warnings and the chart's notes. */
    public String upgrade(Chart chart, ChartRelease release, List<String> flags)
            throws IOException, InterruptedException {
        // After a failed installation, `upgrade` would never run the install hooks.
        var arguments =
                release.exists() && !release.isInstalled()
                        ? withChart(chart, "install", release.name(), "--replace")
                        : withChart(
                                chart, "upgrade", release.name(), "--install", "--reset-values");
        arguments.add("--skip-crds");
        if (isServerSide(release)) {
            arguments.addAll(List.of("--server-side=true", "--force-conflicts"));
        }
        return change(arguments, release, flags);
    }

    public String uninstall(ChartRelease release, List<String> flags)
            throws IOException, InterruptedException {
        return change(List.of("uninstall", release.name(), "--ignore-not-found"), release, flags);
    }

    private List<String> withChart(Chart chart, String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(chart.path().toString(), "--take-ownership"));
        arguments.addAll(valueFlags);
        return arguments;
    }

    private String change(List<String> command, ChartRelease release, List<String> flags)
            throws IOException, InterruptedException {
        try (var proxy = new ClusterProxy(release.cluster(), Set.of(), Optional.of(release))) {
            var arguments =
                    Stream.of(command, flags, connect(release, proxy)).flatMap(List::stream);
            // A closed terminal would kill Helm before it records that the revision has failed.
            var result = execute(List.of("nohup", program), arguments.toList(), CHANGE_TIMEOUT);
            String errors = result.stderr().replace(proxy.url(), "");
            if (result.exitCode() != 0) {
                throw new IOException(
                        "helm %s has failed; repeat the command once the cause is fixed:\n%s"
                                .formatted(command.getFirst(), errors.strip()));
            }
            return (errors + result.stdout()).strip();
        }
    }

    private List<String> connect(ChartRelease release, ClusterProxy proxy) throws IOException {
        Path kubeconfig = Files.createTempFile(directory, "kubeconfig-", "");
        Files.writeString(
                kubeconfig,
                """
                clusters: [{name: trireme, cluster: {server: '%s'}}]
                contexts: [{name: trireme, context: {cluster: trireme}}]
                """
                        .formatted(proxy.url()));
        // The flags override variables such as HELM_KUBECONTEXT, which may name another cluster.
        return List.of(
                "--namespace=" + release.namespace(),
                "--kubeconfig=" + kubeconfig,
                "--kube-context=trireme",
                "--kube-apiserver=");
    }

    private String run(String purpose, List<String> arguments) throws InterruptedException {
        var result = execute(List.of(program), arguments, TIMEOUT);
        if (result.exitCode() != 0) {
            String cause = result.stderr().replaceFirst("Use --debug flag.*", "").strip();
            throw new ConfigException("helm cannot " + purpose + ":\n" + cause);
        }
        return result.stdout();
    }

    private Commands.Result execute(List<String> command, List<String> arguments, Duration timeout)
            throws InterruptedException {
        String cache = directory.resolve("cache").toString();
        var variables =
                Map.of("KUBECACHEDIR", cache, "HELM_DEBUG", "false", "HELM_DRIVER", "secret");
        return new Commands(command, variables, Integer.MAX_VALUE).execute(arguments, "", timeout);
    }

    /** After Ctrl-C, keeps the proxy open until Helm has recorded the failure. */
    private void stop() {
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            child.destroy();
            var _ = child.onExit().completeOnTimeout(child, 10, TimeUnit.SECONDS).join();
        }
        try {
            PrivateFolder.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(cleaner);
            PrivateFolder.delete(directory);
        } catch (IllegalStateException _) {
            // The process is ending, and the hook runs.
        }
    }
}
