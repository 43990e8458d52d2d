package io.trireme.deploy.command.setup;

import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.Addresses;
import io.trireme.deploy.command.MachineRun;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.WorkerAddress;
import io.trireme.operations.address.AddressChange;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;

/** Changes the address of this machine's server or worker. */
@Command(
        name = "set-address",
        description = {
            "Moves a server to another IP address or host name; its ports stay.",
            "Changes its certificates, the store's membership, its configuration and the agent.env beside it.",
            "On a machine of `init` or `join` it then restarts the server and the agent.",
            "On a worker it pins the node's IP address in agent.env, and restarts the agent.",
            "The server need not run. After a failure, run the command again."
        },
        mixinStandardHelpOptions = true)
public final class SetAddressCommand implements Callable<Integer> {
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);

    @Parameters(
            paramLabel = "ADDRESS",
            description = "the new IP address or host name, without a port")
    private String address;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the server's configuration (default: ${DEFAULT-VALUE})")
    private Path file = MachineFiles.SYSTEM.serverConfig();

    @Option(names = "--dry-run", description = "print what would be changed, and exit")
    private boolean dryRun;

    @Option(
            names = "--force",
            description =
                    "accept an address that this machine does not have yet, and restart nothing")
    private boolean force;

    @Mixin private TimeoutOption timeout;

    @Mixin private ProgressDisplay display;

    private record Report(boolean dryRun, String address) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        String host = requireHost();
        PrintWriter out = display.results();
        if (file.equals(MachineFiles.SYSTEM.serverConfig()) && MachineFiles.SYSTEM.isWorker()) {
            moveWorker(host, out);
        } else {
            moveServer(host, out);
        }
        out.flush();
        display.report(new Report(dryRun, host));
        return 0;
    }

    private void moveServer(String host, PrintWriter out) throws IOException, InterruptedException {
        var change =
                new AddressChange(
                        file, host, dryRun, (what, how) -> out.println(what + ": " + how));
        var clock = InstantSource.system();
        if (!dryRun && MachineFiles.SYSTEM.isInstalledServer(file)) {
            try (var machine =
                    Machine.open(MachineRun::parseAgent, out::println, RESTART_TIMEOUT, clock)) {
                change.run(clock.instant(), timeout.orElse(LEADER_TIMEOUT));
                restartUnlessForced(machine, out);
            }
        } else {
            change.run(clock.instant(), timeout.orElse(LEADER_TIMEOUT));
            out.println(
                    dryRun
                            ? "Nothing was changed (--dry-run)."
                            : "Restart the server now, and the agent if this machine has one.");
        }
    }

    private void moveWorker(String host, PrintWriter out) throws IOException, InterruptedException {
        var worker = new WorkerAddress(MachineFiles.SYSTEM);
        if (dryRun || !MachineFiles.SYSTEM.isInstalled()) {
            out.println(worker.pin(host, dryRun));
            out.println(dryRun ? "Nothing was changed (--dry-run)." : "Restart the agent now.");
            return;
        }
        try (var machine =
                Machine.open(
                        MachineRun::parseAgent,
                        out::println,
                        RESTART_TIMEOUT,
                        InstantSource.system())) {
            out.println(worker.pin(host, dryRun));
            restartUnlessForced(machine, out);
        }
        out.println(
                "If all servers have moved too, repeat `trireme join` with a server's new address.");
    }

    private void restartUnlessForced(Machine machine, PrintWriter out)
            throws IOException, InterruptedException {
        if (force) {
            out.println(
                    "Once the machine has the address, run this command again without --force.");
        } else {
            machine.restart();
        }
    }

    private String requireHost() {
        String host = Addresses.parseHost(address);
        if (!force) {
            try (var socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(host, 0));
            } catch (IOException e) {
                throw new RejectedException(
                        "this machine cannot listen on %s (%s); assign the address first, or add --force"
                                .formatted(host, e.getMessage()),
                        e);
            }
        }
        return host;
    }
}
