package io.trireme.deploy.command.run;

import io.trireme.apiserver.http.ServerStartException;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.HostPort;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.CertificateCheck;
import io.trireme.config.pki.RequestSigner;
import io.trireme.config.store.StoreSettings;
import io.trireme.deploy.command.Foreground;
import io.trireme.deploy.memory.HeapWatch;
import io.trireme.deploy.memory.IdleMemory;
import io.trireme.deploy.training.StoreTraining;
import io.trireme.deploy.training.WarmUp;
import io.trireme.machine.host.RunnerStarters;
import io.trireme.machine.host.ValidatingStarter;
import io.trireme.machine.install.LocalProblems;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.settings.CopyFiles;
import io.trireme.operations.settings.SettingsAdoptedException;
import io.trireme.operations.virtualip.ApiVirtualIp;
import io.trireme.server.ComponentStoppedException;
import io.trireme.server.Server;
import io.trireme.server.TokenSigning;
import io.trireme.store.etcd.EtcdStartException;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.DiskFullException;
import io.trireme.store.ratis.files.MemberRemovedException;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RepairableFault;
import io.trireme.store.ratis.files.StoreMissingException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/** Runs one server in the foreground. */
@Command(
        name = "server",
        description = {
            "Runs one server in the foreground: store, API server, controller manager, scheduler.",
            "Any configuration key can also be passed as --key=value, which overrides the file."
        },
        mixinStandardHelpOptions = true)
public final class ServerCommand implements Callable<Integer> {
    private static final Logger log = LoggerFactory.getLogger(ServerCommand.class);

    /** Damaged data, as sysexits.h numbers it; the service manager does not start it again. */
    private static final int EXIT_FAULT = 70;

    /** A full disk: sysexits.h's failure that passes, so the service manager tries again. */
    public static final int EXIT_DISK_FULL = 75;

    /** A wrong configuration, such as a missing encryption key. */
    private static final int EXIT_CONFIG = 78;

    private static final String PORT_ADVICE =
            "; stop the process that listens there, or choose another port in the configuration";

    private final AtomicReference<Server> running = new AtomicReference<>();

    @Spec private CommandSpec spec;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description =
                    "the configuration file; docs/reference/configuration.md explains each key")
    private Path file;

    /** Filled by picocli, so not an immutable list. */
    @Unmatched private List<String> overrides = new ArrayList<>();

    private Runnable addCarriers = () -> {};

    @Override
    public Integer call() throws IOException, InterruptedException {
        addCarriers = CarrierThreads.adaptToLoad();
        var loaded = load();
        var config = loaded.config();
        requireResolvable("api-bind", config.apiBind());
        requireResolvable("api-advertise", config.apiAdvertise());
        if (config.tokenFile().isPresent() && !Files.isReadable(config.tokenFile().get())) {
            throw new ConfigException(
                    "the token-file " + config.tokenFile().get() + " cannot be read");
        }
        Instant now = InstantSource.system().instant();
        CertificateRotation.renewDue(config, now);
        for (var shown : config.certificates()) {
            CertificateCheck.require(shown.authority(), shown.certificate(), shown.key(), now);
        }
        ApiVirtualIp.certify(config, now);
        var _ = TokenSigning.of(config);
        var _ = RequestSigner.find(config.pkiDir(), now);
        if (config.etcd().isPresent()) {
            requireResolvable("etcd-bind", config.etcd().get().bind());
        }
        try {
            open(loaded);
        } catch (DataFolderException
                | DiskFullException
                | MemberStartException
                | EtcdStartException
                | ServerStartException e) {
            String why =
                    e.getMessage()
                            + (isPortInUse(e)
                                    ? PORT_ADVICE
                                    : new LocalProblems(config)
                                            .findLostAddress()
                                            .map("; "::concat)
                                            .orElse(""));
            spec.commandLine().getErr().println("trireme: " + why);
            log.atError().addKeyValue("reason", why).log("server did not start");
            return exitCode(e);
        }
        HeapWatch.start();
        IdleMemory.start();
        Foreground.run(this::closeRunning);
        return 0;
    }

    private ConfigSource.Loaded load() throws IOException {
        var loaded = new ConfigSource(file, overrides).load();
        new CopyFiles(loaded.config()).unseal(loaded.cluster());
        return loaded;
    }

    private void open(ConfigSource.Loaded loaded) throws IOException {
        boolean restarts = new Founding(loaded.config()).hasHappened();
        Server server;
        try {
            server =
                    Server.open(
                            loaded,
                            InstantSource.system(),
                            new SecureRandom(),
                            new ValidatingStarter(
                                    loaded.config().name(),
                                    loaded.source(),
                                    RunnerStarters.ofServer(file)));
        } catch (SettingsAdoptedException _) {
            open(load());
            return;
        }
        running.set(server);
        // All controllers start at once, and compete with the JIT compilers for the CPU.
        server.beforeControllersStart(addCarriers);
        SystemdNotification.sendWhen(server.ready());
        // A new cluster has no clients yet that could move to this server.
        if (restarts) {
            var _ = server.ready().thenRun(() -> WarmUp.start(server.dryRuns()));
        }
        var member = StoreSettings.of(loaded.config());
        String training = System.getenv(StoreTraining.SECONDS_VARIABLE);
        if (training != null) {
            var length = Duration.ofSeconds(Long.parseLong(training));
            var _ = server.ready().thenRun(() -> StoreTraining.startReplicating(member, length));
        }
        boolean repairs = member.repairsItself();
        var _ = server.fault().thenAccept(fault -> onFault(fault, repairs));
    }

    private void onFault(Throwable fault, boolean repairs) {
        if (fault instanceof SettingsAdoptedException
                || (repairs && RepairableFault.isLostData(fault))) {
            Thread.ofPlatform().name("server-reopen").daemon(false).start(this::reopen);
        } else {
            // A member whose state is in doubt must not answer another request.
            end(fault, repairs && RepairableFault.isDamagedState(fault) ? 1 : exitCode(fault));
        }
    }

    /**
     * A repair begins only when the store opens. A server without data has served nothing, so it
     * need not exit first. Nor need a new server that has just received the cluster settings.
     */
    private void reopen() {
        try {
            if (closeRunning()) {
                open(load());
            }
        } catch (IOException | RuntimeException | Error e) {
            end(e, exitCode(e));
        }
    }

    /** Returns false if another thread has closed the server. */
    private boolean closeRunning() {
        var server = Optional.ofNullable(running.getAndSet(null));
        server.ifPresent(Server::close);
        return server.isPresent();
    }

    /** No fault of the configuration: after a power failure the names' server may start later. */
    private static void requireResolvable(String key, HostPort address)
            throws UnknownHostException {
        if (address.socketAddress().isUnresolved()) {
            throw new UnknownHostException(
                    key + " is \"" + address + "\", but that host name does not resolve");
        }
    }

    private static boolean isPortInUse(Exception failure) {
        return failure.getCause() instanceof IOException cause
                && String.valueOf(cause.getMessage()).contains("in use");
    }

    private void end(Throwable fault, int exitCode) {
        var err = spec.commandLine().getErr();
        err.println("trireme: the server is exiting: " + fault.getMessage());
        err.flush();
        if (!(fault instanceof MemberRemovedException)) {
            log.atError().setCause(fault).log("fatal error; the server is exiting");
        }
        Runtime.getRuntime().halt(exitCode);
    }

    /** Whether it helps to start again: at once, when there is room, or not at all. */
    private static int exitCode(Throwable failure) {
        return switch (failure) {
            case MemberStartException _, EtcdStartException _, ServerStartException _ -> 1;
            case ComponentStoppedException _ -> 1;
            case ConfigException _, RejectedException _, StoreMissingException _ -> EXIT_CONFIG;
            case DiskFullException _ -> EXIT_DISK_FULL;
            default -> EXIT_FAULT;
        };
    }
}
