package io.trireme.deploy.command.change;

import com.google.common.base.Throwables;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.OperationOptions;
import io.trireme.deploy.command.Retry;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.status.UpgradeCheck;
import io.trireme.operations.upgrade.MachineFacts;
import io.trireme.operations.upgrade.PackageInfo;
import io.trireme.operations.upgrade.Upgrade;
import io.trireme.operations.upgrade.UpgradeClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/** Verifies the packages, hands them to the servers, and starts the upgrade. */
@Command(
        name = "apply",
        description = {
            "Upgrades all machines to a package: servers and then agents, one at a time.",
            "It takes a backup first. If a machine fails, all go back to their old build. The",
            "package is installed and the cluster version raised only after all have passed."
        },
        mixinStandardHelpOptions = true)
final class UpgradeApplyCommand implements Callable<Integer> {
    /** An election must not undo an upgrade. */
    private static final Duration ROLLBACK_MIN = Duration.ofSeconds(15);

    private static final Duration ROLLBACK_MAX = Duration.ofHours(1);

    @ParentCommand private UpgradeCommand parent;
    @Mixin private OperationOptions operation;

    @Parameters(
            paramLabel = "PACKAGE",
            arity = "1..*",
            description =
                    "a .deb, .rpm or .tar.gz for each architecture and format that the machines have; for a local cluster also a directory with a build")
    private List<Path> sources;

    @Option(
            names = "--sha256",
            paramLabel = "DIGEST",
            description =
                    "the digest that the package must have; repeat it for each package, in their order")
    private List<String> sha256 = new ArrayList<>();

    @Option(names = "--skip-check", description = "do not run `trireme check` on each machine")
    private boolean skipCheck;

    @Option(
            names = "--rollback-after",
            paramLabel = "DURATION",
            converter = TimeoutOption.Converter.class,
            description =
                    "how long an upgraded server may fail to commit before it goes back by itself; four times as long while it starts (default: 30s)")
    private Duration rollbackAfter = Duration.ofSeconds(30);

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rollbackAfter.compareTo(ROLLBACK_MIN) < 0
                || rollbackAfter.compareTo(ROLLBACK_MAX) > 0) {
            throw new ConfigException("--rollback-after must be from 15s to 1h");
        }
        Path source = sources.getFirst();
        if (sources.size() > 1 || !Files.isDirectory(source)) {
            return apply(sources, verify());
        }
        if (parent.cluster().findLocal().isEmpty()) {
            throw new ConfigException(source + " is a directory; only a local cluster takes one");
        }
        if (!sha256.isEmpty()) {
            throw new ConfigException(source + " is a directory; leave out --sha256");
        }
        Path packed = Files.createTempFile(parent.cluster().local().folder(), "build-", ".tar");
        packed.toFile().deleteOnExit();
        try {
            return apply(List.of(packed), List.of(PackageInfo.pack(source, packed)));
        } finally {
            Files.deleteIfExists(packed);
        }
    }

    private List<PackageInfo> verify() throws IOException, InterruptedException {
        if (!sha256.isEmpty() && sha256.size() != sources.size()) {
            throw new ConfigException("give --sha256 once for each package, in their order");
        }
        var packages = new ArrayList<PackageInfo>();
        for (int i = 0; i < sources.size(); i++) {
            packages.add(PackageInfo.verify(sources.get(i), sha256.stream().skip(i).findFirst()));
        }
        return packages;
    }

    private int apply(List<Path> files, List<PackageInfo> packages)
            throws IOException, InterruptedException {
        var upgrade = Upgrade.of(packages, rollbackAfter.toSeconds(), !skipCheck);
        try (var reader = parent.cluster().statusReader(StatusReader.TIMEOUT)) {
            List<String> tooOld = UpgradeCheck.tooOld(reader.readWithVerdict());
            if (!tooOld.isEmpty()) {
                throw new RejectedException(String.join(" ", tooOld) + " Nothing was changed");
            }
        }
        try (var client = parent.cluster().client()) {
            var servers = new TreeMap<String, AdminClient>();
            client.servers()
                    .forEach(server -> servers.put(server.name(), client.on(server.name())));
            var facts = new TreeMap<String, MachineFacts>();
            for (var server : servers.entrySet()) {
                facts.put(server.getKey(), call(server, one -> Retry.call(one::facts)));
            }
            AddonOptions.unfinishedHooks(client)
                    .forEach(warning -> operation.display().progress("warning: " + warning));

            return operation.run(
                    parent.cluster(),
                    Upgrade.KIND,
                    upgrade.parameters(facts),
                    () -> {
                        for (int i = 0; i < files.size(); i++) {
                            upload(files.get(i), packages.get(i), upgrade, servers);
                        }
                    });
        }
    }

    /** Every server gets the package, so that a machine can fetch it from any. */
    private void upload(
            Path file, PackageInfo info, Upgrade upgrade, Map<String, AdminClient> servers)
            throws IOException, InterruptedException {
        String names = String.join(", ", servers.keySet());
        operation
                .display()
                .progress("Uploading %d MiB to %s.".formatted(info.bytes() >> 20, names));
        Request<PackageInfo> upload =
                client -> {
                    client.upload(file, info, upgrade.digests());
                    return info;
                };
        var uploads = new ArrayList<Callable<PackageInfo>>();
        servers.entrySet().forEach(server -> uploads.add(() -> call(server, upload)));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(uploads)) {
                result.get();
            }
        } catch (ExecutionException e) {
            Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
            Throwables.throwIfUnchecked(e.getCause());
            throw new IOException("the upload was interrupted", e);
        }
    }

    private interface Request<T> {
        T send(UpgradeClient client) throws IOException, InterruptedException;
    }

    private static <T> T call(Map.Entry<String, AdminClient> server, Request<T> request)
            throws IOException, InterruptedException {
        try (var client = new UpgradeClient(server.getValue())) {
            return request.send(client);
        } catch (IOException e) {
            throw new IOException(
                    "%s: %s; an upgrade needs every server, and nothing was changed"
                            .formatted(server.getKey(), e.getMessage()),
                    e);
        }
    }
}
