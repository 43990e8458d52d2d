package io.trireme.operations.rotation;

import io.trireme.api.text.Sha256;
import io.trireme.config.pki.Envelope;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Members;
import io.trireme.store.Operation.Put;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The rotation's keys in the store. Each is a record as JSON, and names the rotation it is of. */
record RotationStore(Store store, Supplier<List<String>> members) {
    private static final String PREFIX = "/trireme/rotation/";

    /** Outside the prefix, because it outlasts a CA rotation. */
    private static final String RETIRED = "/trireme/retired-recovery-keys/";

    private static final String FINISHED = "/trireme/finished-ca-rotations/";

    static RotationStore of(Store store) {
        return new RotationStore(
                store, () -> store.members().all().stream().map(Members.Member::id).toList());
    }

    /** A server's public key for the {@link Envelopes} of one operation. */
    record RecipientKey(String operation, String publicKey) {}

    /** The new keys, sealed for each server. */
    record Envelopes(String operation, Map<String, Envelope> servers) {}

    /**
     * A rotation that awaits its finish.
     *
     * @param signer the PEM of the new CA
     * @param since when the nodes had followed
     */
    record Pending(String signer, Instant since) {}

    /**
     * The users of old keys that one server has seen.
     *
     * @param truncated whether it has had to forget some
     */
    record Seen(String signer, List<RotationReport.Use> uses, boolean truncated) {}

    /**
     * A server's request for the keys of the {@link Pending} rotation.
     *
     * @param signer the PEM of the CA with which it signs instead
     */
    record KeyRequest(String signer, String publicKey) {}

    /** The keys for the {@link KeyRequest} with this public key. */
    record KeyReply(String publicKey, Envelope envelope) {}

    void putKeyRequest(String server, KeyRequest request) {
        put("missed/" + server + "/request", request);
    }

    Optional<KeyRequest> findKeyRequest(String server) {
        return find("missed/" + server + "/request", KeyRequest.class, Consistency.SERIALIZABLE);
    }

    void putKeyReply(String server, KeyReply reply) {
        put("missed/" + server + "/reply", reply);
    }

    Optional<Envelope> findKeyReply(String server, String publicKey) {
        return find("missed/" + server + "/reply", KeyReply.class, Consistency.SERIALIZABLE)
                .filter(reply -> reply.publicKey().equals(publicKey))
                .map(KeyReply::envelope);
    }

    void deleteKeyRequest(String server) {
        var _ =
                store.commitOverQuota(
                        Transaction.delete(KeyRange.prefix(key("missed/" + server + "/"))));
    }

    void putRecipient(String server, RecipientKey key) {
        put("recipients/" + server, key);
    }

    Optional<RecipientKey> findRecipient(String server) {
        return find("recipients/" + server, RecipientKey.class, Consistency.LINEARIZABLE);
    }

    Optional<Envelopes> findEnvelopes() {
        return find("envelopes", Envelopes.class, Consistency.LINEARIZABLE);
    }

    /** Stores an operation's envelopes unless it has some: two leaders may both have made keys. */
    void putEnvelopes(Envelopes envelopes) throws IOException {
        Optional<KeyValue> present = entry("envelopes", Consistency.LINEARIZABLE);
        if (present.map(one -> decode(one, Envelopes.class).operation())
                .filter(envelopes.operation()::equals)
                .isPresent()) {
            return;
        }
        var unchanged =
                new Compare.ModRevision(
                        key("envelopes"), present.map(KeyValue::modified).orElse(Revision.ZERO));
        if (!store.commitOverQuota(
                        new Transaction(
                                List.of(unchanged),
                                List.of(new Put(key("envelopes"), encode(envelopes))),
                                List.of()))
                .succeeded()) {
            throw new IOException("another server has stored new keys meanwhile");
        }
    }

    void putPending(Pending pending) {
        put("pending", pending);
    }

    /** It needs no quorum. */
    Optional<Pending> findPending() {
        return find("pending", Pending.class, Consistency.SERIALIZABLE);
    }

    Optional<Pending> findPending(String signer) {
        return findPending().filter(one -> one.signer().equals(signer));
    }

    void putSeen(String server, Seen seen) {
        put("seen/" + server, seen);
    }

    Optional<Seen> findSeen(String server, String signer) {
        return find("seen/" + server, Seen.class, Consistency.SERIALIZABLE)
                .filter(one -> one.signer().equals(signer));
    }

    /** Records that a recovery key should seal nothing new, for the servers that join later. */
    void putRetired(String id) {
        var _ = store.commitOverQuota(Transaction.put(Bytes.utf8(RETIRED + id), Bytes.EMPTY));
    }

    boolean isRetired(String id) {
        return exists(RETIRED + id);
    }

    /** Records that the keys before this CA are revoked, for a server that is reverted later. */
    void putFinished(String signer) {
        var _ =
                store.commitOverQuota(
                        Transaction.put(Bytes.utf8(FINISHED + Sha256.hex(signer)), Bytes.EMPTY));
    }

    boolean isFinished(String signer) {
        return exists(FINISHED + Sha256.hex(signer));
    }

    private boolean exists(String key) {
        var request = RangeRequest.of(Bytes.utf8(key)).with(Consistency.SERIALIZABLE);
        return !((RangeOutcome.Found) store.range(request)).entries().isEmpty();
    }

    /** Waits until local reads see all that was committed before. */
    void catchUp() {
        var _ = store.currentRevision();
    }

    List<String> servers() {
        return members.get();
    }

    void deleteAll() {
        var _ = store.commitOverQuota(Transaction.delete(KeyRange.prefix(Bytes.utf8(PREFIX))));
    }

    private void put(String name, Object value) {
        var _ = store.commitOverQuota(Transaction.put(key(name), encode(value)));
    }

    private <T> Optional<T> find(String name, Class<T> type, Consistency consistency) {
        return entry(name, consistency).map(one -> decode(one, type));
    }

    private Optional<KeyValue> entry(String name, Consistency consistency) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(key(name)).with(consistency)))
                .entries().stream().findFirst();
    }

    private static Bytes key(String name) {
        return Bytes.utf8(PREFIX + name);
    }

    private static Bytes encode(Object value) {
        return Bytes.utf8(JsonMapper.shared().writeValueAsString(value));
    }

    private static <T> T decode(KeyValue entry, Class<T> type) {
        return JsonMapper.shared().readValue(entry.value().array(), type);
    }
}
