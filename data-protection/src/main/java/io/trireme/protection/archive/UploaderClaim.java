package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.timeline.Relation;
import io.trireme.config.ArchiveUrl;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The right to upload, as a key in the store. It also names the cluster's directory, which is new
 * after a restore and after a fork, so no cluster writes to the directory of another history.
 *
 * @param origin empty if release 0.3.0 has held the claim
 * @param token the key's revision, which is the fencing token
 */
record UploaderClaim(String clusterId, String directory, Optional<Origin> origin, Revision token) {
    private static final Logger log = LoggerFactory.getLogger(UploaderClaim.class);

    static final Bytes KEY = Bytes.utf8(StoreKey.PREFIX.toUtf8() + "uploader");

    private static final String DIRECTORY = "trireme-[\\w-]+";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private record Former(String directory, long lastRevision, Relation relation) {}

    /** Takes the claim from whoever has it; empty if another server was faster. */
    static Optional<UploaderClaim> take(
            String server, ArchiveUrl url, Continuity continuity, Instant now) throws IOException {
        StoreKey key = key(continuity.timeline().store());
        String clusterId = continuity.timeline().clusterId();
        Optional<KeyValue> entry = key.find(Consistency.LINEARIZABLE);
        Optional<UploaderClaim> before = entry.flatMap(UploaderClaim::parse);
        var predecessors = new TreeMap<String, Long>();
        Optional<String> fork = Optional.empty();
        if (before.isPresent()) {
            UploaderClaim old = before.get();
            try (var source = ArchiveSource.offSite(url.resolve(old.directory))) {
                Catalog catalog = source.newestChain();
                if (old.clusterId.equals(clusterId)) {
                    fork = continuity.checkOffSite(source, catalog);
                    if (fork.isEmpty()) {
                        return old.write(key, server);
                    }
                    log.atWarn()
                            .addKeyValue("url", source.url())
                            .addKeyValue("reason", fork.get())
                            .log("cannot continue the off-site archive; starting a new one");
                }
                old.origin.ifPresent(origin -> predecessors.putAll(origin.predecessors()));
                predecessors.put(old.directory, catalog.lastRevision());
            }
        }
        for (Former former : formerArchives(url, continuity)) {
            predecessors.putIfAbsent(former.directory, former.lastRevision);
            if (fork.isEmpty() && former.relation != Relation.REPLACED) {
                fork = Optional.of(Continuity.ROLLED_BACK);
            }
        }
        var origin =
                new Origin(
                        now,
                        server,
                        !continuity.timeline().ancestors().isEmpty(),
                        fork.orElse(""),
                        predecessors);
        String directory =
                "trireme-%s-%s"
                        .formatted(TIME.format(now), UUID.randomUUID().toString().substring(0, 8));
        return new UploaderClaim(
                        clusterId,
                        directory,
                        Optional.of(origin),
                        entry.map(KeyValue::modified).orElse(Revision.ZERO))
                .write(key, server);
    }

    /**
     * A revert or a restore also takes back later claims, so only the bucket knows their
     * directories.
     */
    private static List<Former> formerArchives(ArchiveUrl url, Continuity continuity)
            throws IOException {
        // A missing directory, as below an unmounted disk, would seem to have no archives.
        if (url instanceof ArchiveUrl.Directory(Path path) && !Files.isDirectory(path)) {
            throw new IOException("there is no directory " + path);
        }
        var found = new ArrayList<Former>();
        try (var parent = Storage.open(url)) {
            for (String name :
                    parent.directories().stream().filter(one -> one.matches(DIRECTORY)).toList()) {
                try (var source = ArchiveSource.offSite(url.resolve(name))) {
                    Catalog catalog = source.newestChain();
                    continuity
                            .findDeparture(source, catalog)
                            .ifPresent(how ->
                                    found.add(new Former(name, catalog.lastRevision(), how)));
                } catch (IOException e) {
                    // Another cluster's files must not stop the uploads.
                    log.atWarn()
                            .addKeyValue("directory", name)
                            .addKeyValue("reason", e)
                            .log("cannot compare an earlier off-site archive");
                }
            }
        }
        return found;
    }

    /** Replaces the claim that has this one's token. */
    private Optional<UploaderClaim> write(StoreKey key, String server) {
        ObjectNode value =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("clusterId", clusterId)
                        .put("directory", directory)
                        .put("server", server);
        origin.ifPresent(one -> value.set("origin", JsonMapper.shared().valueToTree(one)));
        return key.replace(token, value.toString(), LeaseId.NONE)
                .map(revision -> new UploaderClaim(clusterId, directory, origin, revision));
    }

    static Optional<UploaderClaim> parse(KeyValue entry) {
        try {
            JsonNode value = JsonMapper.shared().readTree(entry.value().array());
            return Optional.of(
                            new UploaderClaim(
                                    value.path("clusterId").asString(""),
                                    value.path("directory").asString(""),
                                    Origin.parse(value.path("origin").toString().getBytes(UTF_8)),
                                    entry.modified()))
                    .filter(claim -> claim.directory.matches(DIRECTORY));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** The claim as this member has it. */
    static Optional<UploaderClaim> find(Store store) {
        return key(store).find().flatMap(UploaderClaim::parse);
    }

    /** Whether a quorum confirms that nobody has taken the claim since. */
    boolean isHeld(Store store) {
        return key(store)
                .find(Consistency.LINEARIZABLE)
                .filter(entry -> entry.modified().equals(token))
                .isPresent();
    }

    private static StoreKey key(Store store) {
        return new StoreKey(store, KEY);
    }
}
