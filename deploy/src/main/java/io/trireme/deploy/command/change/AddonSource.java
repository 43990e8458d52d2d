package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.helm.Helm;
import io.trireme.operations.addons.AddonStatus;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.ChartRelease;
import io.trireme.operations.addons.ManifestFiles;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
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

    /** Returns the exit code. */
    int add(ClusterTarget cluster, AddonOptions options, boolean validate, boolean deleteData)
            throws IOException, InterruptedException {
        try (var client = cluster.client(AddonOptions.VALIDATION_TIMEOUT)) {
            if (files.isPresent()) {
                Change change = readFiles(client, deleteData).with(Change.VALIDATE, validate);
                return options.run(cluster, client, change);
            }
            try (var helm = Helm.open("helm")) {
                helm.addValues(values, settings);
                Helm.Chart chart = helm.fetch(reference.orElseThrow(), repository, version);
                var course = new ChartChange(client, options, name.orElse(chart.name()), namespace);
                // Where Helm patches, it accepts objects that the dry run's apply rejects.
                boolean validates = validate && helm.isServerSide(course.release);
                Change change =
                        render(helm, chart, course.release, deleteData)
                                .with(Change.VALIDATE, validates);
                return course.add(cluster, helm, chart, change, hooks.orElse(true));
            }
        }
    }

    private Change readFiles(AdminClient client, boolean deleteData)
            throws IOException, InterruptedException {
        Path source = files.orElseThrow();
        boolean piped = source.toString().equals("-");
        if (piped && name.isEmpty()) {
            throw new ConfigException("manifests from the standard input need --name");
        }
        String addon = name.orElseGet(() -> ManifestFiles.name(source));
        var manifests = piped ? ManifestFiles.read(System.in) : ManifestFiles.read(source);
        String origin = piped ? "stdin" : source.toAbsolutePath().normalize().toString();
        String target =
                namespace.or(AddonOptions.context(client, addon)::namespace).orElse("default");
        return Change.add(addon, origin, manifests.pack(target), deleteData)
                .with(Change.DEFAULT_NAME, name.isEmpty());
    }

    private Change render(Helm helm, Helm.Chart chart, ChartRelease release, boolean deleteData)
            throws IOException, InterruptedException {
        if (release.hasValues() && values.isEmpty() && settings.isEmpty()) {
            throw new ConfigException(
                    "the earlier values of %s are not reused; pass them again, or -f /dev/null for the chart's defaults. Nothing was changed"
                            .formatted(release.name()));
        }
        var rendered = helm.render(chart, release);
        String manifests = release.planUpdate(rendered, regenerate, hooks.orElse(true));
        // The reference is not stored, because a URL may hold a password.
        String source = AddonStatus.CHART + chart.name() + " " + chart.version();
        return Change.add(release.name(), source, manifests, deleteData)
                .with(Change.DEFAULT_NAME, name.isEmpty());
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
