package io.trireme.protection.importing;

import io.trireme.api.kinds.Fields;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.SharedLease;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.apiserver.registry.service.ServiceClaims;
import io.trireme.apiserver.routes.VersionDocument;
import io.trireme.protection.encryption.ImportCodec;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.core.Lease;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** The conversion of etcd's entries into the store's, one at a time, and its tallies. */
final class Conversion {
    private static final long EVENT_TTL_SECONDS = Duration.ofHours(1).toSeconds();
    private static final Pattern RELEASE = Pattern.compile("v1\\.(\\d{1,4})");

    final ClusterFacts facts = new ClusterFacts();
    final SortedMap<String, Long> objects = new TreeMap<>();
    final Findings findings = new Findings();

    /** These wait until all DaemonSets of k3s' ServiceLB are known. */
    private final List<Map.Entry<KeyValue, ImportedObject>> loadBalancers = new ArrayList<>();

    /** These wait for the new cluster's settings. */
    private final List<Map.Entry<KeyValue, ImportedObject>> nodes = new ArrayList<>();

    private final ImportCodec codec;
    private final Consumer<KeyValue> target;
    private long events;

    Conversion(ImportCodec codec, Consumer<KeyValue> target) {
        this.codec = codec;
        this.target = target;
    }

    void add(KeyValue entry) {
        String key = entry.key().toUtf8();
        if (OldControlPlane.isInternal(key)) {
            facts.observeInternal(key, entry.value());
            findings.skipped.add("internal state of the old API servers", key);
        } else if (!key.startsWith(StoredValues.PREFIX)) {
            findings.lost.add("another program's keys, outside " + StoredValues.PREFIX, key);
        } else {
            try {
                add(entry, decode(entry));
            } catch (UnreadableException e) {
                findings.lost.add(e.getMessage(), key);
            }
        }
    }

    private void add(KeyValue entry, ImportedObject object) {
        facts.observe(object);
        if (OldControlPlane.owns(object)) {
            findings.skipped.add("objects of the old control plane", entry.key().toUtf8());
        } else if (K3sObjects.isMetricsServer(object)) {
            findings.skipped.add(
                    "k3s' metrics-server, which the built-in one replaces", entry.key().toUtf8());
        } else if (object.finalizers().contains(K3sObjects.LOAD_BALANCER_FINALIZER)) {
            loadBalancers.add(Map.entry(entry, object));
        } else {
            store(entry, object);
        }
    }

    /** Stores the objects that waited for the last entry. */
    void finish() {
        loadBalancers.forEach(service -> store(service.getKey(), service.getValue()));
    }

    private void store(KeyValue entry, ImportedObject object) {
        ObjectChecks.check(object, entry.key().toUtf8(), findings);
        if (object.removeFinalizers(K3sObjects.deadFinalizers(object, facts.balancedServices))) {
            findings.skipped.add(
                    "the finalizers of k3s' controllers on these objects", entry.key().toUtf8());
        }
        for (String field : object.unknownFields()) {
            findings.lost.add(field + " of " + object.type(), entry.key().toUtf8());
        }
        LeaseId lease = LeaseId.NONE;
        switch (object.type()) {
            case "nodes" -> checkRelease(object, entry.key().toUtf8());
            case "events" -> lease = new LeaseId(1 + events++ / SharedLease.OBJECTS_MAX);
            case "services" ->
                    ServiceClaims.of(object.tree())
                            .forEach((key, owner) -> put(entry, key, owner, LeaseId.NONE));
            default -> {}
        }
        if (ImportCodec.isEncrypted(entry.value()) && !object.type().equals("secrets")) {
            findings.lost.add(
                    "the encryption of %s; they are in plaintext until the servers have an encryption-provider-config"
                            .formatted(object.type()),
                    entry.key().toUtf8());
        }
        if (object.type().equals("nodes")) {
            nodes.add(Map.entry(entry, object));
        } else {
            put(entry, object, lease);
        }
        objects.merge(object.type(), 1L, Long::sum);
    }

    /**
     * The Nodes already have pod ranges, so their agents would not wait for the controller to pass
     * them the mode.
     */
    void storeNodes(PodNetworkMode network) {
        for (var node : nodes) {
            if (network == PodNetworkMode.WIREGUARD) {
                node.getValue()
                        .tree()
                        .withObject("/metadata/annotations")
                        .put(PodNetworkMode.ANNOTATION, network.text());
            }
            put(node.getKey(), node.getValue(), LeaseId.NONE);
        }
    }

    /** Protobuf skips unknown fields unseen. No kubelet is newer than its API servers. */
    private void checkRelease(ImportedObject node, String key) {
        String release = Fields.text(node.tree(), "status", "nodeInfo", "kubeletVersion");
        if (minor(release) > minor(VersionDocument.GIT_VERSION)) {
            findings.lost.add(
                    "fields that Kubernetes added after %s, in any object; these nodes run %s"
                            .formatted(VersionDocument.GIT_VERSION, release),
                    key);
        }
    }

    private static int minor(String release) {
        var found = RELEASE.matcher(release);
        return found.lookingAt() ? Integer.parseInt(found.group(1)) : 0;
    }

    private void put(KeyValue old, ImportedObject object, LeaseId lease) {
        Bytes key = StorageKeys.key(object.resource(), object.namespace(), object.name());
        put(old, key, codec.encrypt(key, Bytes.wrap(Trees.stored(object.tree()))), lease);
    }

    /** Keeps the revisions, so that each object keeps its resourceVersion. */
    private void put(KeyValue old, Bytes key, Bytes value, LeaseId lease) {
        target.accept(
                new KeyValue(key, value, old.created(), old.modified(), old.version(), lease));
    }

    private ImportedObject decode(KeyValue entry) throws UnreadableException {
        String key = entry.key().toUtf8();
        if (!ImportCodec.isEncrypted(entry.value())) {
            return StoredValues.decode(key, entry.value());
        }
        for (Bytes plain : codec.decrypt(entry.key(), entry.value())) {
            try {
                return StoredValues.decode(key, plain);
            } catch (UnreadableException e) {
                if (!e.getMessage().equals(StoredValues.DAMAGED)) {
                    throw e;
                }
            }
        }
        throw undecryptable(entry.value());
    }

    private static UnreadableException undecryptable(Bytes value) {
        // k8s:enc:PROVIDER:VERSION:NAME:
        String[] prefix =
                new String(
                                value.array(),
                                0,
                                Math.min(200, value.sizeBytes()),
                                StandardCharsets.UTF_8)
                        .split(":", 6);
        if (prefix.length < 6) {
            return new UnreadableException(StoredValues.DAMAGED);
        }
        return new UnreadableException(
                prefix[2].equals("kms")
                        ? "encrypted by the KMS plugin %s; rewrite them with another provider first"
                                .formatted(prefix[4])
                        : "cannot be decrypted; pass the --encryption-provider-config that has the %s key %s"
                                .formatted(prefix[2], prefix[4]));
    }

    /** The leases of the Events so far. Their time to live starts again. */
    List<Lease> leases() {
        return LongStream.rangeClosed(1, Math.ceilDiv(events, SharedLease.OBJECTS_MAX))
                .mapToObj(id -> new Lease(new LeaseId(id), EVENT_TTL_SECONDS, EVENT_TTL_SECONDS, 0))
                .toList();
    }
}
