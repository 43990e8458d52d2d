package io.trireme.protection.importing;

import io.trireme.common.io.Durable;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki.ClientFiles;
import io.trireme.config.pki.ImportedPki;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.protection.backup.NewFile;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.protection.encryption.ImportCodec;
import io.trireme.store.ClusterVersion;
import io.trireme.store.backup.BackupOrigin;
import io.trireme.store.backup.BackupWriter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** One import: it reads and checks the whole source, and only then writes the backup. */
public final class Import implements AutoCloseable {
    /** The backup's name in the target directory. Its secrets and recovery key lie beside it. */
    public static final String BACKUP = "backup";

    /** Holds the sorted runs and an unzipped snapshot, until the backup is written. */
    private static final String SCRATCH = "scratch";

    private final Path work;
    private final Instant now;

    /** The temporary files include the CAs' keys, so Ctrl-C must not leave them behind. */
    private final Thread cleanup =
            Thread.ofPlatform().name("import-cleanup").unstarted(this::deleteOnExit);

    /**
     * @param source a snapshot's file name, or the URL of an etcd member
     * @param etcdClient the files for an https URL
     * @param settings keys of server.yaml that replace the detected ones
     */
    public record Request(
            String source,
            ImportedPki pki,
            ClientFiles etcdClient,
            Optional<Path> providerConfig,
            Map<String, String> settings) {}

    /**
     * @param parent gets a private directory for temporary files, which {@link #close} deletes
     */
    public Import(Path parent, Instant now) throws IOException {
        this.work = Files.createTempDirectory(parent, ".trireme-import-");
        this.now = now;
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    /**
     * @throws ConfigException if the source is wrong or damaged, or does not fit the certificates
     */
    public Converted read(Request request) throws IOException {
        ImportedPki pki = request.pki();
        Source source = Source.of(request.source(), request.etcdClient());
        SharedSecrets secrets = pki.convert(work.resolve("pki"), now);
        var codec = new ImportCodec(request.providerConfig(), secrets.encryptionKeys().getLast());
        Path scratch = Files.createDirectory(work.resolve(SCRATCH));
        var entries = new SortedEntries(scratch, SortedEntries.RUN_BYTES);
        var conversion = new Conversion(codec, entries::add);
        Source.Read read;
        try {
            read = source.forEach(scratch, conversion::add);
            conversion.finish();
            entries.add(codec.keyring(read.revision()));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (conversion.objects.isEmpty()) {
            throw new ConfigException(
                    request.source()
                            + " holds no readable Kubernetes object under /registry/"
                            + conversion.findings.lost.groups().stream()
                                    .map(group -> ": " + group.reason())
                                    .findFirst()
                                    .orElse(""));
        }
        requireSameCluster(pki, conversion.facts.rootCa);
        conversion.facts.observeManifests(pki.directory().resolve("..").normalize());
        var transfer =
                new FlagTransfer(
                        request.settings(), pki, new ServerKeys(work), conversion.findings);
        transfer.transfer(conversion.facts.flags);
        ImportedSettings settings =
                new SettingsPlan(conversion.facts, pki.k3s(), pki.apiServerNames(), transfer)
                        .plan();
        ServerConfig config = transfer.load();
        try {
            conversion.storeNodes(config.network().podNetwork());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        var files = ConfiguredFiles.read(config);
        if (!files.unreadable().isEmpty()) {
            throw new ConfigException(String.join("; ", files.unreadable().values()));
        }
        var state =
                new BackupWriter.State(
                        read.revision(),
                        read.revision(),
                        ClusterVersion.CURRENT,
                        conversion.leases(),
                        entries::forEach);
        return new Converted(
                report(pki, read, conversion, settings),
                state,
                secrets,
                config.backups().clusterSettings(),
                files);
    }

    private static void requireSameCluster(ImportedPki pki, String rootCa) throws IOException {
        var ca = pki.serverCa().getPublicKey();
        boolean same;
        try {
            same =
                    rootCa.isEmpty()
                            || Pem.certificates(rootCa.getBytes(StandardCharsets.UTF_8)).stream()
                                    .anyMatch(trusted -> trusted.getPublicKey().equals(ca));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("the ConfigMap kube-root-ca.crt holds " + e.getMessage(), e);
        }
        if (!same) {
            throw new ConfigException(
                    pki.directory()
                            + " belongs to another cluster: its CA is not in the ConfigMap kube-root-ca.crt");
        }
    }

    private static ImportReport report(
            ImportedPki pki, Source.Read read, Conversion conversion, ImportedSettings settings) {
        var warnings = new ArrayList<>(settings.warnings());
        read.caveat().ifPresent(warnings::add);

        return new ImportReport(
                pki.k3s() ? "k3s" : "kubeadm",
                read.revision().value(),
                conversion.objects,
                settings,
                conversion.findings.skipped.groups(),
                conversion.findings.lost.groups(),
                warnings);
    }

    /** A source that has been read. It is valid until the import is closed. */
    public final class Converted {
        private final ImportReport report;
        private final BackupWriter.State state;
        private final SharedSecrets secrets;
        private final SortedMap<String, String> settings;
        private final ConfiguredFiles files;

        private Converted(
                ImportReport report,
                BackupWriter.State state,
                SharedSecrets secrets,
                SortedMap<String, String> settings,
                ConfiguredFiles files) {
            this.report = report;
            this.state = state;
            this.secrets = secrets;
            this.settings = settings;
            this.files = files;
        }

        public ImportReport report() {
            return report;
        }

        /**
         * Creates the directory, whole or not at all.
         *
         * @param target on the file system of the temporary files
         */
        public void writeTo(Path target) throws IOException {
            Files.move(write(), target);
            Durable.sync(target.toAbsolutePath().getParent());
        }

        /** Writes the backup, once, to a directory that is deleted with the temporary files. */
        public Path write() throws IOException {
            Path result = work.resolve("result");
            PrivateFolder.make(result);
            Path backup = result.resolve(BACKUP);
            var origin = new BackupOrigin(UUID.randomUUID().toString(), "import", now, true);
            try (var file = NewFile.begin(backup)) {
                file.write(out -> BackupWriter.write(state, origin, out));
                RestorePoint.sealImported(
                        file.keep(),
                        secrets,
                        settings,
                        files,
                        Stream.concat(
                                        report.settings().apiNames().stream(),
                                        report.settings().endpoints().stream())
                                .distinct()
                                .toList());
            }
            Files.move(RecoveryKey.file(work.resolve("pki")), RecoveryKey.file(result));

            PrivateFolder.delete(work.resolve(SCRATCH));
            return result;
        }
    }

    /** Renames first, so that the import's thread cannot create another file meanwhile. */
    private void deleteOnExit() {
        try {
            PrivateFolder.delete(Files.move(work, Path.of(work + "-interrupted")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException _) {
            // The hook deletes the files. Wait for the exit, or they would be reported as missing.
            new Semaphore(0).acquireUninterruptibly();
        }
        PrivateFolder.delete(work);
    }
}
