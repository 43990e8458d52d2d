package io.trireme.deploy.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.TextFiles;
import io.trireme.client.ApiTransport;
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
import java.util.regex.Pattern;

/** The program {@code helm}, with a private directory for a chart and its values. */
public final class Helm implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern VERSION = Pattern.compile("v?(\\d+)\\.(\\d+)");
    private static final String NEEDED =
            "--chart needs Helm 3.17 or later on the PATH (https://helm.sh/docs/intro/install)";

    private final String program;
    private final boolean helm3;
    private final Path directory;
    private final List<String> values = new ArrayList<>();
    private final List<String> valueFlags = new ArrayList<>();

    /** Deletes the values also after Ctrl-C. */
    private final Thread cleaner = new Thread(this::deleteDirectory, "helm-cleaner");

    /** A chart on this machine. */
    public record Chart(Path path, String name, String version) {}

    /** The {@code .Release} of the templates. */
    public record Release(String name, String namespace, boolean upgrade) {}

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
        values.add(text);
        valueFlags.add(
                "--values="
                        + Files.writeString(
                                directory.resolve("values-" + values.size() + ".yaml"), text));
    }

    public void set(String key, String value) {
        values.add(key + "=" + value);
        valueFlags.add("--set=" + values.getLast());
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

    /** Returns the manifests for a change of the add-on. */
    public String render(Chart chart, Release release, ApiTransport cluster)
            throws IOException, InterruptedException {
        Set<JsonNode> assumed =
                new RenderedChart(
                                run(
                                        "read the chart's CRDs",
                                        List.of("show", "crds", chart.path().toString())))
                        .definitions();
        RenderedChart first = template(chart, release, cluster, assumed);
        Set<JsonNode> definitions = first.definitions();
        // The values may turn off a subchart, and so its CRDs.
        if (!definitions.equals(assumed)) {
            first = template(chart, release, cluster, definitions);
        }
        return first.pack(
                template(chart, release, cluster, definitions),
                release.name(),
                release.namespace(),
                values);
    }

    private RenderedChart template(
            Chart chart, Release release, ApiTransport cluster, Set<JsonNode> definitions)
            throws IOException, InterruptedException {
        var arguments =
                new ArrayList<>(
                        List.of(
                                "template",
                                release.name(),
                                chart.path().toString(),
                                "--namespace=" + release.namespace(),
                                "--is-upgrade=" + release.upgrade(),
                                "--dry-run=server",
                                "--include-crds",
                                "--skip-tests",
                                "--take-ownership",
                                "--disable-openapi-validation"));
        if (helm3) {
            // Without it, Helm 3 takes its own list of APIs for the cluster's.
            arguments.add("--validate");
        }
        arguments.addAll(valueFlags);
        try (var proxy = ReadOnlyProxy.open(cluster, definitions)) {
            Path kubeconfig = Files.createTempFile(directory, "kubeconfig-", "");
            Files.writeString(
                    kubeconfig,
                    """
                    clusters: [{name: trireme, cluster: {server: '%s'}}]
                    contexts: [{name: trireme, context: {cluster: trireme}}]
                    """
                            .formatted(proxy.url()));
            // The flags override variables such as HELM_KUBECONTEXT, which may name another
            // cluster.
            arguments.addAll(
                    List.of(
                            "--kubeconfig=" + kubeconfig,
                            "--kube-context=trireme",
                            "--kube-apiserver="));
            return new RenderedChart(run("render the chart", arguments));
        }
    }

    private String run(String purpose, List<String> arguments) throws InterruptedException {
        var environment =
                Map.of(
                        "KUBECACHEDIR",
                        directory.resolve("cache").toString(),
                        "HELM_DEBUG",
                        "false");
        var result =
                new Commands(List.of(program), environment, Integer.MAX_VALUE)
                        .execute(arguments, "", TIMEOUT);
        if (result.exitCode() != 0) {
            throw new ConfigException(
                    "helm cannot %s, and nothing was changed:\n%s"
                            .formatted(
                                    purpose,
                                    result.stderr()
                                            .replaceFirst("Use --debug flag.*", "")
                                            .strip()));
        }
        return result.stdout();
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
