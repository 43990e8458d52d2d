package io.trireme.deploy.command;

import io.trireme.deploy.addons.AddonStatus;
import io.trireme.deploy.addons.Addons;
import io.trireme.deploy.addons.Change;
import io.trireme.deploy.addons.GeneratedValues;
import io.trireme.deploy.addons.ManifestFiles;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.helm.Helm;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
                    "let the chart replace the passwords that it has generated: those of an object such as secret/NAME, or all; may be repeated")
    private List<String> regenerate = new ArrayList<>();

    /** Without a value and a chart, {@code --version} is the flag that every command has. */
    boolean asksForVersion() {
        return reference.isEmpty() && version.filter(String::isEmpty).isPresent();
    }

    boolean isChart() {
        return reference.isPresent();
    }

    void requireValid() {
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
                regenerate.stream().allMatch(one -> one.matches("all|certificates|[a-z]+/.+")),
                "--regenerate must be KIND/NAME or all");
    }

    Change readFiles(ClusterTarget cluster, boolean deleteData)
            throws IOException, InterruptedException {
        Path source = files.orElseThrow();
        boolean piped = source.toString().equals("-");
        if (piped && name.isEmpty()) {
            throw new ConfigException("manifests from the standard input need --name");
        }
        String addon = name.orElseGet(() -> ManifestFiles.name(source));
        Addons.requireValidName(addon);
        ManifestFiles manifests =
                piped ? ManifestFiles.read(System.in) : ManifestFiles.read(source);
        String origin = piped ? "stdin" : source.toAbsolutePath().normalize().toString();
        try (var client = cluster.client()) {
            String target =
                    namespace.or(AddonOptions.context(client, addon)::namespace).orElse("default");
            return Change.add(addon, origin, manifests.pack(target), deleteData)
                    .with(Change.DEFAULT_NAME, name.isEmpty());
        }
    }

    /** Returns the exit code. */
    int addChart(ClusterTarget cluster, AddonOptions options, boolean validate, boolean deleteData)
            throws IOException, InterruptedException {
        try (var helm = Helm.open("helm");
                var client = cluster.client(AddonOptions.VALIDATION_TIMEOUT)) {
            addValues(helm);
            Helm.Chart chart = helm.fetch(reference.orElseThrow(), repository, version);
            String addon = name.orElse(chart.name());
            var course = new ChartChange(client, options, addon, namespace);
            if (course.state.hasValues() && values.isEmpty() && settings.isEmpty()) {
                throw new ConfigException(
                        "the earlier values of %s are not reused; pass them again, or -f /dev/null for the chart's defaults. Nothing was changed"
                                .formatted(addon));
            }
            var rendered = helm.render(chart, course.release, course.state.isInstalled());
            var generated = new GeneratedValues(rendered.getLast(), regenerate);
            String manifests =
                    course.state.planUpdate(rendered.getFirst(), generated, hooks.orElse(true));
            // The reference is not stored, because a URL may hold a password.
            String source = AddonStatus.CHART + chart.name() + " " + chart.version();
            Change change =
                    Change.add(addon, source, manifests, deleteData)
                            .with(Change.DEFAULT_NAME, name.isEmpty())
                            // Where Helm patches, it accepts objects that the dry run's apply
                            // rejects.
                            .with(Change.VALIDATE, validate && helm.isServerSide(course.state));
            return course.add(cluster, helm, chart, change, hooks.orElse(true));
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

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
