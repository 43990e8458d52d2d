package io.trireme.deploy.command.inspect;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.MachineRun;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.machine.install.MachineBundle;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.localnodes.LocalBundle;
import io.trireme.machine.support.ApiItems;
import io.trireme.machine.support.BundleItem;
import io.trireme.machine.support.SupportBundle;
import io.trireme.operations.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Writes the state of this machine or of a local cluster into one archive. */
@Command(
        name = "support-bundle",
        description = {
            "Writes status, logs, settings, thread dumps and network state into one zip file.",
            "Covers this server or worker, or a local cluster, and needs no quorum. Secrets, keys and tokens are left out."
        },
        mixinStandardHelpOptions = true)
public final class SupportBundleCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat output;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "the new file (default: trireme-support-TIME.zip)")
    private Path file;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutOption.Converter.class,
            description = "how long to collect; the rest is listed as missing (default: 60s)")
    private Duration timeout = Duration.ofSeconds(60);

    @Override
    public Integer call() throws IOException, InterruptedException {
        String time = InstantSource.system().instant().toString().replaceAll("[-:]|\\.\\d+", "");
        Path target = file == null ? Path.of("trireme-support-" + time + ".zip") : file;
        var report = new SupportBundle(timeout).write(target, items());
        var out = spec.commandLine().getOut();
        if (output.isJson()) {
            output.print(out, report);
            return 0;
        }
        out.printf("Wrote %d files to %s.%n", report.collected().size(), report.file());
        if (!report.missing().isEmpty()) {
            out.printf(
                    "%d could not be collected; its %s says why.%n",
                    report.missing().size(), SupportBundle.INDEX);
        }
        if (!cluster.isWorker() && cluster.isRemote()) {
            out.println(
                    "It has only what the API reports. For a machine's logs, run this command there.");
        }
        out.println("It has names, addresses and logs, so read it before you share it.");
        return 0;
    }

    private List<BundleItem> items() throws IOException, InterruptedException {
        if (cluster.isWorker()) {
            return MachineBundle.items(
                    MachineFiles.SYSTEM, Optional.empty(), MachineRun::parseAgent);
        }
        if (cluster.isRemote()) {
            return remoteItems();
        }
        Optional<Path> server = cluster.serverFile();
        if (server.isPresent() && !Files.isReadable(server.get())) {
            throw new ConfigException(
                    "cannot read " + server.get() + "; check the path, or use sudo");
        }
        var items = new ArrayList<>(List.of(new BundleItem("status.txt", this::status)));
        items.addAll(
                server.isPresent()
                        ? MachineBundle.items(MachineFiles.SYSTEM, server, MachineRun::parseAgent)
                        : LocalBundle.items(cluster.local()));
        return items;
    }

    private List<BundleItem> remoteItems() throws IOException, InterruptedException {
        var items = new ArrayList<>(List.of(new BundleItem("status.txt", this::status)));
        try (var client = cluster.client()) {
            for (var server : client.servers()) {
                // A name from the network must not choose a path in the archive.
                items.addAll(
                        ApiItems.reports(
                                server.name().replaceAll("[^\\w-]", "_"), server::endpoint));
            }
        }
        items.addAll(ApiItems.health("api", cluster::endpoint));
        items.addAll(ApiItems.cluster(cluster::endpoint));
        return items;
    }

    private String status() throws IOException, InterruptedException {
        try (var reader = cluster.statusReader(BundleItem.TIMEOUT)) {
            return StatusTable.of(reader.readWithVerdict(), InstantSource.system().instant());
        }
    }
}
