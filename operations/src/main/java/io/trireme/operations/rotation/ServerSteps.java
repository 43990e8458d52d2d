package io.trireme.operations.rotation;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.Envelope;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.operations.Attempt;
import io.trireme.operations.TaskFailedException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The actions that change one server's pki-dir. Each returns once the server uses the files. */
final class ServerSteps {
    static final String MANUAL_WAY = "see \"Rotate by hand\" in docs/tasks/certificates.md";

    private static final Logger log = LoggerFactory.getLogger(ServerSteps.class);

    private final ServerConfig config;
    private final RotationStore store;
    private final Supplier<Optional<String>> reload;
    private final InstantSource clock;
    private final CaFiles files;

    /** An operation whose start this replica has passed. Owned by the thread that observes. */
    private Optional<String> caughtUpWith = Optional.empty();

    /**
     * The file from which a server undoes a rotation, and opens its envelope. No backup has it.
     *
     * @param old the CAs and the service account key before the operation
     */
    private record Saved(
            String operation, SortedMap<String, String> old, Envelope.Recipient recipient) {
        @Override
        public String toString() {
            return operation;
        }
    }

    /**
     * @param reload loads changed files, and returns why one was rejected
     */
    ServerSteps(
            ServerConfig config,
            RotationStore store,
            Supplier<Optional<String>> reload,
            InstantSource clock) {
        this.config = config;
        this.store = store;
        this.reload = reload;
        this.clock = clock;
        this.files = new CaFiles(config.pkiDir());
    }

    Optional<String> findObstacle() throws IOException {
        return CaFiles.findObstacle(config, clock.instant())
                .map(why ->
                        "%s cannot rotate the CAs: %s; %s"
                                .formatted(config.name(), why, MANUAL_WAY));
    }

    void prepare(Attempt attempt) throws IOException {
        requireNoObstacle();
        publishRecipient(attempt, files.read().files());
    }

    void prepareRecoveryKey(Attempt attempt) throws IOException {
        if (!Files.isWritable(config.pkiDir())) {
            throw new TaskFailedException(config.name() + " cannot write to " + config.pkiDir());
        }
        try {
            var _ = RecoveryKeys.findCurrent(config.pkiDir());
        } catch (ConfigException e) {
            throw new TaskFailedException(
                    e.getMessage() + "; move that file away on " + config.name());
        }
        publishRecipient(attempt, new TreeMap<>());
    }

    private void publishRecipient(Attempt attempt, SortedMap<String, String> old)
            throws IOException {
        if (findSaved(attempt.claim().operation()).isEmpty()) {
            var saved = new Saved(attempt.claim().operation(), old, Envelope.Recipient.generate());
            DurableFile.write(savedFile(), JsonMapper.shared().writeValueAsBytes(saved), true);
        }
        Saved saved = requireSaved(attempt);
        store.putRecipient(
                config.name(),
                new RotationStore.RecipientKey(saved.operation(), saved.recipient().publicKey()));
    }

    /** Runs on the Raft leader, which keeps no copy but that in its own envelope. */
    void generate(Attempt attempt) throws IOException {
        distribute(attempt, files.generate(clock.instant()));
    }

    void generateRecoveryKey(Attempt attempt) throws IOException {
        distribute(
                attempt,
                new SharedSecrets(
                        new TreeMap<>(
                                Map.of(RecoveryKey.FILE_NAME, RecoveryKey.generate().text()))));
    }

    void replaceRecoveryKey(Attempt attempt) throws IOException {
        String text = open(requireSaved(attempt)).files().get(RecoveryKey.FILE_NAME);
        RecoveryKeys.replace(config.pkiDir(), RecoveryKey.parse(text, "the new key"));
    }

    private void distribute(Attempt attempt, SharedSecrets next) throws IOException {
        String operation = attempt.claim().operation();
        byte[] secrets = JsonMapper.shared().writeValueAsBytes(next);
        var envelopes = new TreeMap<String, Envelope>();
        for (String server : store.servers()) {
            var recipient =
                    store.findRecipient(server)
                            .filter(key -> key.operation().equals(operation))
                            .orElseThrow(() ->
                                    new TaskFailedException(
                                            server + " has joined meanwhile; start again"));
            envelopes.put(server, Envelope.seal(recipient.publicKey(), operation, secrets));
        }
        // One that is repairing itself will be back, and would find no envelope.
        for (String server : attempt.argument(RotationPlans.SERVERS).split(",", -1)) {
            if (!envelopes.containsKey(server)) {
                throw new TaskFailedException(server + " has left meanwhile; start again");
            }
        }
        store.putEnvelopes(new RotationStore.Envelopes(operation, envelopes));
    }

    void trustBoth(Attempt attempt) throws IOException {
        Saved saved = requireSaved(attempt);
        files.stage(config.name(), open(saved));
        files.trust(List.of(new SharedSecrets(saved.old()), open(saved)));
        load();
    }

    void trustOld(Attempt attempt) throws IOException {
        files.trust(List.of(new SharedSecrets(requireSaved(attempt).old())));
        unstage();
        load();
    }

    void signNew(Attempt attempt) throws IOException {
        Saved saved = requireSaved(attempt);
        files.signWith(open(saved), new SharedSecrets(saved.old()), config, clock.instant());
        unstage();
        load();
    }

    void signOld(Attempt attempt) throws IOException {
        Saved saved = requireSaved(attempt);
        files.signWith(new SharedSecrets(saved.old()), open(saved), config, clock.instant());
        load();
    }

    void adopt(SharedSecrets theirs) throws IOException {
        files.adopt(theirs, config, clock.instant());
        load();
    }

    String signersDigest() throws IOException {
        return files.signersDigest(clock.instant());
    }

    void check(Attempt attempt) throws IOException {
        requireNoObstacle();
        if (!signersDigest().equals(attempt.argument(RotationPlans.SIGNERS))) {
            throw new TaskFailedException(
                    "the servers sign with different keys; run `trireme certificates rotate-ca --force` first");
        }
        if (!files.hasReissued(config, clock.instant())) {
            throw new TaskFailedException(
                    config.name()
                            + " still has certificates of the old CAs; run `trireme certificates rotate-ca --force` first");
        }
        load();
    }

    void drop() throws IOException {
        files.dropOld(clock.instant());
        load();
        Files.deleteIfExists(savedFile());
    }

    /**
     * Drops revoked keys that a revert has brought back, unless the server's certificates need
     * them.
     */
    void repeatFinish(CaBundle loaded) throws IOException {
        if (loaded.awaitsFinish()
                && store.isFinished(loaded.signerPem())
                && files.hasReissued(config, clock.instant())) {
            files.dropOld(clock.instant());
            load();
            log.atWarn().log("dropped the old CAs, which a finished rotation had revoked");
        }
    }

    /**
     * Deletes the file of any rotation, which holds the old keys and the key to the new ones. Call
     * it regularly while this replica shows no active operation. After a recovery or a revert, the
     * file may be of another operation than the last. It then stays until the replica is known not
     * to lag.
     */
    void deleteSaved(Optional<String> lastOperation) throws IOException {
        Optional<String> saved = findSaved().map(Saved::operation);
        if (saved.isEmpty()) {
            return;
        }
        if (saved.equals(lastOperation) || saved.equals(caughtUpWith)) {
            unstage();
            Files.deleteIfExists(savedFile());
        } else {
            store.catchUp();
            caughtUpWith = saved;
        }
    }

    private void unstage() throws IOException {
        Files.deleteIfExists(files.stagedFile(config.name()));
    }

    private void requireNoObstacle() throws IOException {
        Optional<String> obstacle = findObstacle();
        if (obstacle.isPresent()) {
            throw new TaskFailedException(obstacle.get());
        }
    }

    private void load() throws IOException {
        Optional<String> rejection = reload.get();
        if (rejection.isPresent()) {
            throw new IOException(config.name() + " cannot use its new files: " + rejection.get());
        }
    }

    private SharedSecrets open(Saved saved) throws TaskFailedException {
        byte[] json =
                store.findEnvelopes()
                        .map(all -> all.servers().get(config.name()))
                        .flatMap(envelope -> envelope.open(saved.recipient(), saved.operation()))
                        .orElseThrow(() ->
                                new TaskFailedException(
                                        "the store has no new keys that "
                                                + config.name()
                                                + " can open"));
        return JsonMapper.shared().readValue(json, SharedSecrets.class);
    }

    private Saved requireSaved(Attempt attempt) throws IOException {
        return findSaved(attempt.claim().operation())
                .orElseThrow(() ->
                        new TaskFailedException(
                                savedFile() + " is missing, or is of another rotation"));
    }

    private Optional<Saved> findSaved(String operation) throws IOException {
        return findSaved().filter(saved -> saved.operation().equals(operation));
    }

    private Optional<Saved> findSaved() throws IOException {
        if (Files.notExists(savedFile())) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    JsonMapper.shared().readValue(Files.readAllBytes(savedFile()), Saved.class));
        } catch (JacksonException _) {
            // The parser's message could quote a key.
            throw new TaskFailedException(savedFile() + " is damaged; delete it, and start again");
        }
    }

    private Path savedFile() {
        return CaFiles.rotationFile(config);
    }
}
