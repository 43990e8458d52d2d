package io.trireme.deploy.life;

import com.google.common.base.Throwables;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.client.ApiTransport;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.config.pki.CertificateCheck;
import io.trireme.config.pki.Credential;
import io.trireme.config.report.StatusSource;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.certificates.CertificateRoutes;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.settings.CopyFiles;
import io.trireme.operations.settings.SettingsAdoptedException;
import io.trireme.operations.settings.SettingsFollower;
import io.trireme.operations.settings.SettingsTarget;
import io.trireme.protection.archive.Archive;
import io.trireme.protection.archive.ArchiveStatusSource;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.protection.encryption.SecretsRoutes;
import io.trireme.server.TokenSigning;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * One run of a server. It wires the product's parts as {@code Server} does, around models of the
 * store and the Kubernetes API.
 */
public final class ServerProcess {
    private static final User ADMIN = User.of("admin", User.MASTERS);

    private final World world;
    private final Machine machine;
    private final SimulatedProcess process = SimulatedProcess.current();
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final List<Runnable> lateStarts = new ArrayList<>();
    private final List<StatusSource> sources = new ArrayList<>();
    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();
    private final InstantSource clock;
    private final Instant started = Scheduler.current().now();
    private boolean open;
    private boolean stopping;
    private boolean reopening;

    // Set while it opens.
    private ServerConfig config;
    private CertificateRotation certificates;
    private Credential apiCredential;
    private Credential peerCredential;
    private Store store;
    private SettingsFollower settings;
    private Encryption encryption;
    private ScheduledBackups backups;
    private Archive archive;
    private KubernetesApi objects;
    private ApiHandler routes;

    ServerProcess(World world, Machine machine) {
        this.world = world;
        this.machine = machine;
        this.clock = () -> world.scheduler().now().plus(machine.clockOffset());
    }

    /** Runs until the server stops, and returns whether it must open again. */
    boolean run() throws IOException, InterruptedException {
        try {
            open();
            BooleanSupplier ends = () -> stopping || fault.isDone();
            while (!ends.getAsBoolean() && !isReady()) {
                Thread.sleep(100);
            }
            if (!ends.getAsBoolean()) {
                lateStarts.forEach(Runnable::run);
            }
            world.scheduler().await(Scheduler.FOREVER, ends);
            if (fault.isDone()) {
                Throwables.throwIfUnchecked(fault.join());
                throw new IOException(fault.join());
            }
        } catch (SettingsAdoptedException _) {
            reopening = true;
        }
        open = false;
        for (AutoCloseable part : parts) {
            try {
                part.close();
            } catch (Exception e) {
                throw new AssertionError("a part did not close", e);
            }
        }
        return reopening;
    }

    private void open() throws IOException, InterruptedException {
        var loaded = new ConfigSource(machine.files().serverConfig(), List.of()).load();
        config = loaded.config();
        new CopyFiles(config).unseal(loaded.cluster());
        openCertificates();
        store =
                world.feature(StoreFaults.class)
                        .around(own(world.feature(Stores.class).open(this)), process);
        settings = own(new SettingsFollower(loaded, store, new LiveSettings(), clock));
        settings.adoptAtStart();
        encryption = own(new Encryption(config, store));
        var _ = encryption.fault().thenAccept(fault::complete);
        encryption.start();
        backups = own(ScheduledBackups.start(config, store, clock));
        archive = own(Archive.start(config, store, encryption, backups, clock));
        objects = new KubernetesApi(encryption.store());
        routes = objects;
        sources.addAll(
                List.of(
                        certificates,
                        backups,
                        new ArchiveStatusSource(archive::status),
                        encryption));
        addRoutes(new CertificateRoutes(config, clock)::before);
        addRoutes(new SecretsRoutes(encryption, archive::sealKeys)::before);
        whenReady(new Founding(config)::record);
        whenReady(backups::serverIsReady);
        for (Feature feature : world.features()) {
            feature.start(this);
        }
        own(certificates).start();
        open = true;
    }

    private void openCertificates() throws IOException {
        CertificateRotation.renewDue(config, clock.instant());
        for (var shown : config.certificates()) {
            CertificateCheck.require(
                    shown.authority(), shown.certificate(), shown.key(), clock.instant());
        }
        certificates = CertificateRotation.open(config, clock);
        certificates.keys().follow(TokenSigning.of(config).keys());
        apiCredential = Credential.read(config.certificates().get(0));
        peerCredential = Credential.read(config.certificates().get(1));
        certificates.onChange(
                config.apiCertificate(),
                (chain, key, cas) -> apiCredential = new Credential(chain, key, cas));
        certificates.onChange(
                config.raftCertificate(),
                (chain, key, cas) -> peerCredential = new Credential(chain, key, cas));
    }

    private final class LiveSettings implements SettingsTarget {
        @Override
        public void validate(ServerConfig next, List<String> changed) throws IOException {
            encryption.validate(next.encryption());
        }

        @Override
        public boolean canApply(String key, ServerConfig next) {
            return key.equals("backup-retention") || key.equals("token-file");
        }

        @Override
        public void apply(String key, ServerConfig next) {
            backups.retain(next.backups().retention());
        }
    }

    /** Closes a part when the server stops gracefully. */
    public <T extends AutoCloseable> T own(T part) {
        parts.push(part);
        return part;
    }

    public void whenReady(Runnable start) {
        lateStarts.add(start);
    }

    public void addRoutes(UnaryOperator<ApiHandler> before) {
        routes = before.apply(routes);
    }

    /** The parts of its status, to which a feature adds its own. */
    public List<StatusSource> sources() {
        return sources;
    }

    /** An administrator's calls, for this process's threads. */
    public ApiTransport transport() {
        return new LoopbackTransport(this::handle, ADMIN);
    }

    private ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        try {
            return routes.handle(request, RequestInfo.of(request), user);
        } catch (RuntimeException e) {
            return new StatusReplies().of(e, request);
        }
    }

    void requestStop() {
        stopping = true;
    }

    /** Closes the server, and opens it again in the same process. */
    public void reopen() {
        reopening = true;
        stopping = true;
    }

    boolean isOpen() {
        return open && process.isAlive();
    }

    public boolean responds() {
        return isOpen() && !process.isPaused();
    }

    public boolean isReady() {
        return responds() && world.feature(Stores.class).isReady(this);
    }

    public boolean leads() {
        return store.status().role() == StoreStatus.Role.LEADER;
    }

    public String name() {
        return config.name();
    }

    public Machine machine() {
        return machine;
    }

    public SimulatedProcess process() {
        return process;
    }

    public InstantSource clock() {
        return clock;
    }

    public ServerConfig config() {
        return config;
    }

    public CertificateRotation certificates() {
        return certificates;
    }

    public Credential apiCredential() {
        return apiCredential;
    }

    public Credential peerCredential() {
        return peerCredential;
    }

    public Store store() {
        return store;
    }

    public SettingsFollower settings() {
        return settings;
    }

    public Encryption encryption() {
        return encryption;
    }

    public ScheduledBackups backups() {
        return backups;
    }

    public Archive archive() {
        return archive;
    }

    public ObjectReader objects() {
        return objects;
    }

    Instant started() {
        return started;
    }
}
