package io.trireme.operations.rotation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.pem.Pem;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.Envelope;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.operations.rotation.RotationStore.KeyReply;
import io.trireme.operations.rotation.RotationStore.KeyRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Gives the new keys to a member that was reverted to before a rotation. Its peers accept it until
 * the finish, so it would be ready while it rejects new credentials and archives the old keys.
 * After the finish it cannot reach them, and gets nothing. For one thread.
 */
final class MissedRotation {
    private static final Logger log = LoggerFactory.getLogger(MissedRotation.class);

    private final String name;
    private final CaFiles files;
    private final RotationStore store;
    private final ServerSteps steps;
    private final InstantSource clock;

    /** It is only in memory, so no copy of the store or of the disk opens a reply. */
    private Optional<Envelope.Recipient> recipient = Optional.empty();

    /** The CA that the recipient was created to ask for. */
    private String wanted = "";

    MissedRotation(
            ServerConfig config, RotationStore store, ServerSteps steps, InstantSource clock) {
        this.name = config.name();
        this.files = new CaFiles(config.pkiDir());
        this.store = store;
        this.steps = steps;
        this.clock = clock;
    }

    /** Call it regularly while no rotation is running. */
    void sync(CaBundle loaded) throws IOException {
        Optional<String> signer = store.findPending().map(RotationStore.Pending::signer);
        if (signer.isEmpty() || loaded.signer().isEmpty()) {
            return;
        }
        if (!signer.get().equals(loaded.signerPem())) {
            request(loaded.signerPem(), signer.get());
        } else if (store.findKeyRequest(name).isPresent()) {
            // A crash may have come between the last key and the certificates.
            adopt(files.read());
        } else if (loaded.awaitsFinish()) {
            for (String server : store.servers()) {
                reply(server, signer.get());
            }
        }
    }

    private void request(String own, String signer) throws IOException {
        if (recipient.isEmpty() || !wanted.equals(signer)) {
            recipient = Optional.of(Envelope.Recipient.generate());
            wanted = signer;
        }
        Envelope.Recipient key = recipient.orElseThrow();
        var request = new KeyRequest(own, key.publicKey());
        if (!store.findKeyRequest(name).equals(Optional.of(request))) {
            store.putKeyRequest(name, request);
        }
        Optional<byte[]> keys =
                store.findKeyReply(name, key.publicKey()).flatMap(reply -> reply.open(key, signer));
        if (keys.isPresent()) {
            adopt(JsonMapper.shared().readValue(keys.get(), SharedSecrets.class));
            log.atWarn().log("received the keys of a CA rotation that this server had missed");
        }
    }

    private void adopt(SharedSecrets keys) throws IOException {
        steps.adopt(keys);
        store.deleteKeyRequest(name);
        recipient = Optional.empty();
    }

    private void reply(String server, String signer) throws IOException {
        Optional<KeyRequest> open =
                store.findKeyRequest(server)
                        .filter(request ->
                                store.findKeyReply(server, request.publicKey()).isEmpty());
        if (open.isPresent() && isBehind(open.get())) {
            String publicKey = open.get().publicKey();
            byte[] keys = JsonMapper.shared().writeValueAsBytes(files.read());
            store.putKeyReply(
                    server, new KeyReply(publicKey, Envelope.seal(publicKey, signer, keys)));
            log.atWarn()
                    .addKeyValue("peer", server)
                    .log("sent the new CA keys to a server that had missed their rotation");
        }
    }

    /** After an abandoned rotation, a server may have later keys, which it must keep. */
    private boolean isBehind(KeyRequest request) throws IOException {
        return files.succeeds(Pem.certificates(request.signer().getBytes(UTF_8)), clock.instant());
    }
}
