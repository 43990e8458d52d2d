package io.trireme.deploy.archive;

import io.trireme.deploy.config.ServerConfig;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * The right to upload, as a key in the store. The key's revision is the fencing token. It also
 * names the cluster's directory, which is new for every cluster id, so a restored cluster never
 * writes to its ancestor's.
 */
record UploaderClaim(String directory, Revision token) {
    private static final Bytes KEY = Bytes.utf8("/trireme/archive/uploader");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** Takes the claim from whoever has it; empty if another server was faster. */
    static Optional<UploaderClaim> take(Store store, ServerConfig config, Instant now) {
        Optional<KeyValue> before = read(store);
        String directory =
                before.flatMap(entry -> findDirectory(entry, config.clusterId()))
                        .orElseGet(
                                () ->
                                        "trireme-%s-%s"
                                                .formatted(
                                                        TIME.format(now),
                                                        UUID.randomUUID()
                                                                .toString()
                                                                .substring(0, 8)));
        ObjectNode value =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("clusterId", config.clusterId())
                        .put("directory", directory)
                        .put("server", config.name());
        TransactionOutcome outcome =
                store.commitOverQuota(
                        new Transaction(
                                List.of(
                                        new Compare.ModRevision(
                                                KEY,
                                                before.map(KeyValue::modified)
                                                        .orElse(Revision.ZERO))),
                                List.of(new Operation.Put(KEY, Bytes.utf8(value.toString()))),
                                List.of()));
        return outcome.succeeded()
                ? Optional.of(new UploaderClaim(directory, outcome.revision()))
                : Optional.empty();
    }

    private static Optional<String> findDirectory(KeyValue entry, String clusterId) {
        try {
            JsonNode value = JsonMapper.shared().readTree(entry.value().array());
            return Optional.of(value.path("directory").asString(""))
                    .filter(
                            name ->
                                    name.matches("trireme-[\\w-]+")
                                            && value.path("clusterId")
                                                    .asString("")
                                                    .equals(clusterId));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** Whether a quorum confirms that nobody has taken the claim since. */
    boolean isHeld(Store store) {
        return read(store).filter(entry -> entry.modified().equals(token)).isPresent();
    }

    private static Optional<KeyValue> read(Store store) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(KEY)))
                .entries().stream().findFirst();
    }
}
