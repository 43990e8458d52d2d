package io.trireme.protection.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.protection.archive.Archive;
import io.trireme.store.memory.InMemoryStore;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One server's view of a cluster with volumes, on an in-memory store and a directory. */
final class TestVolumes implements ObjectReader, AutoCloseable {
    static final String ARCHIVE = "trireme-own";
    static final Instant START = Instant.parse("2026-03-01T00:00:00Z");

    final VolumeState state = new VolumeState(new InMemoryStore(), "cluster");
    final Inventory inventory = new Inventory(this, state);
    final Path site;
    final Path pki;
    final Bucket bucket;
    Instant now = START;
    final InstantSource clock = () -> now;
    private final Map<String, ObjectNode> objects = new TreeMap<>();

    /** Its client finds the PersistentVolumes that the caches have, and can do nothing else. */
    final TaskSteps steps;

    TestVolumes(Path root) throws IOException {
        site = Files.createDirectory(root.resolve("site"));
        pki = Files.createDirectory(root.resolve("pki"));
        RecoveryKey.generate().write(RecoveryKey.file(pki));
        bucket =
                new Bucket(
                        () -> Optional.of(new ArchiveUrl.Directory(site)),
                        () ->
                                Optional.of(
                                        new Archive.Directories(
                                                Optional.of(ARCHIVE),
                                                Set.of("trireme-former"),
                                                Optional.of(START))),
                        pki);
        steps =
                new TaskSteps(
                        inventory,
                        new VolumeObjects(new ApiClient(new Reads()), state),
                        bucket,
                        clock);
    }

    ObjectNode add(String resource, String name, String yaml) {
        var object = (ObjectNode) YamlTrees.parse(yaml.getBytes(UTF_8)).value();
        object.withObject("/metadata").put("name", name).put("uid", name);
        objects.put(resource + "/" + name, object);
        return object;
    }

    void remove(String resource, String name) {
        objects.remove(resource + "/" + name);
    }

    ObjectNode node(String name, String... volumes) {
        state.report(
                name, Stream.of(volumes).collect(Collectors.toMap(one -> "pvc-" + one, _ -> 1L)));
        return add(
                "nodes",
                name,
                """
                metadata:
                  creationTimestamp: '%s'
                  labels: {storage.trireme.io/local-volumes: 'true'}
                  annotations: {storage.trireme.io/local-volumes-directory: /volumes}
                status: {conditions: [{type: Ready, status: 'True'}], addresses: [{type: InternalIP, address: 192.0.2.1}]}
                """
                        .formatted(now));
    }

    /** A claim of the namespace shop, whose volume is {@code pvc-NAME}. */
    ObjectNode claim(String name, String node) {
        add(
                "persistentvolumes",
                "pvc-" + name,
                """
                metadata: {creationTimestamp: '%s', annotations: {pv.kubernetes.io/provisioned-by: trireme.io/local}}
                spec:
                  capacity: {storage: 1Gi}
                  storageClassName: local
                  claimRef: {namespace: shop, name: %2$s, uid: %2$s}
                  local: {path: /volumes/pvc-%2$s}
                  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%3$s]}]}]}}
                """
                        .formatted(START, name, node));
        return add("persistentvolumeclaims", name, "metadata: {namespace: shop}");
    }

    ObjectNode pod(String name, String node, String... claims) {
        ObjectNode pod =
                add(
                        "pods",
                        name,
                        "{metadata: {ownerReferences: [{controller: true}]}, spec: {nodeName: "
                                + node
                                + "}}");
        for (String claim : claims) {
            pod.withArray("/spec/volumes")
                    .addObject()
                    .withObject("/persistentVolumeClaim")
                    .put("claimName", claim);
        }
        return pod;
    }

    List<ClaimStatus> claims() throws IOException {
        return inventory.claims(
                CopyRecords.byVolume(bucket.list().copies().stream()), state.tasks());
    }

    VolumeRequest.Plan plan(VolumeRequest request) throws IOException {
        return new RequestPlanner(request, inventory, claims(), now).plan();
    }

    /** Records a copy that has no data. */
    Copy record(String claim, Instant time) throws IOException {
        return record(ARCHIVE, claim, time);
    }

    Copy record(String archive, String claim, Instant time) throws IOException {
        var repository =
                new Repository(archive, "pvc-" + claim, bucket.presentKey().id(), "0".repeat(8));
        var copy = new Copy(repository, time, Sha256.hex(claim + time), 1);
        bucket.records().add(copy, claim);
        return copy;
    }

    VolumeTask task(String id) {
        return state.findTask(id).orElseThrow().value();
    }

    /** Carries out a task's present phase, which must be a server's. */
    VolumeTask step(String id) throws IOException, InterruptedException {
        var read = state.findTask(id).orElseThrow();
        assertTrue(state.replace(read, steps.perform(read)));
        return task(id);
    }

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        return objects.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(resource.resource() + "/"))
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return Optional.ofNullable(objects.get(resource.resource() + "/" + name));
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        throw new UnsupportedOperationException("volumes do not subscribe");
    }

    @Override
    public void close() {
        bucket.close();
        state.store().close();
    }

    private final class Reads implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) {
            assertEquals("GET", call.method());
            ObjectNode found = objects.get(call.pathAndQuery().replace("/api/v1/", ""));
            String body =
                    found == null
                            ? "{\"kind\":\"Status\",\"code\":404,\"reason\":\"NotFound\"}"
                            : found.toString();
            return new ApiResponse(
                    found == null ? 404 : 200, new TreeMap<>(), body.getBytes(UTF_8));
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException("volumes do not watch");
        }

        @Override
        public void close() {}
    }
}
