package io.trireme.node.kubelet.volume;

import static io.trireme.api.volume.LocalVolumeProtocol.CREATE;
import static io.trireme.api.volume.LocalVolumeProtocol.CREATED;
import static io.trireme.api.volume.LocalVolumeProtocol.REMOVE;
import static io.trireme.api.volume.LocalVolumeProtocol.REMOVED;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.trireme.api.io.Durable;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.retry.RestartingThread;
import io.trireme.node.NodeContext;
import io.trireme.node.task.PeriodicTask;
import io.trireme.node.task.Tasks;
import io.trireme.node.task.Wakeup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The node's part of the local provisioner: it creates and removes the directories that the Node's
 * annotation requests ({@link LocalVolumeProtocol}), and touches no others.
 */
public final class LocalVolumeDirectories implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalVolumeDirectories.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration RESYNC_PERIOD = Duration.ofMinutes(10);

    private final Path directory;
    private final Path podsDirectory;
    private final ObjectKey key;
    private final ResourceClient<Node> nodes;
    private final Informer<Node> informer;
    private final Tasks tasks = new Tasks();
    private final Wakeup creator = new Wakeup();

    /** Removal has its own thread, since a large volume takes minutes. */
    private final Wakeup remover = new Wakeup();

    private final Map<String, String> results = new ConcurrentSkipListMap<>();

    private LocalVolumeDirectories(Path directory, Path podsDirectory, NodeContext context) {
        this.directory = directory;
        this.podsDirectory = podsDirectory;
        this.key = ObjectKey.clusterScoped(context.nodeName());
        this.nodes = context.client().resource(Node.class);
        this.informer =
                context.informers()
                        .informer(
                                Node.class,
                                InformerOptions.fields("metadata.name=" + context.nodeName()));
    }

    /**
     * @param directory absolute; it is created with the first volume
     */
    public static LocalVolumeDirectories open(
            Path directory, Path podsDirectory, NodeContext context) {
        var volumes = new LocalVolumeDirectories(directory, podsDirectory, context);
        volumes.start("local-volume-creator", volumes.creator, volumes::createAndReport);
        volumes.start("local-volume-remover", volumes.remover, volumes::removeRequested);
        return volumes;
    }

    private void start(String name, Wakeup wakeup, RestartingThread.Work step) {
        informer.addHandler(new NodeChanges(wakeup));
        tasks.start(
                name,
                () ->
                        PeriodicTask.repeat(
                                () -> {
                                    step.run();
                                    return RESYNC_PERIOD;
                                },
                                RETRY,
                                wakeup));
    }

    private static Map<String, String> requests(Node node) {
        return LocalVolumeProtocol.parse(
                node.getMetadata().getAnnotations(), LocalVolumeProtocol.REQUESTS);
    }

    /** The volumes with this request that do not have its result yet. */
    private List<String> pending(String request, String result) {
        return informer
                .find(key)
                .map(LocalVolumeDirectories::requests)
                .orElse(Map.of())
                .entrySet()
                .stream()
                .filter(
                        entry ->
                                entry.getValue().equals(request)
                                        && !result.equals(results.get(entry.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void createAndReport() throws InterruptedException {
        for (String volume : pending(CREATE, CREATED)) {
            attempt(volume, CREATED, creator, () -> create(volume));
        }
        Optional<Node> node = informer.find(key);
        if (node.isPresent()) {
            results.keySet().retainAll(requests(node.get()).keySet());
            report(node.get().getMetadata());
        }
    }

    private void removeRequested() throws InterruptedException {
        for (String volume : pending(REMOVE, REMOVED)) {
            // The cache may be behind a request that has been withdrawn.
            if (REMOVE.equals(requests(nodes.require(key)).get(volume))) {
                attempt(volume, REMOVED, remover, () -> remove(volume));
                creator.signal();
            }
        }
    }

    private void attempt(String volume, String success, Wakeup loop, Blocking.Action action) {
        try {
            Blocking.run(action);
            results.put(volume, success);
            log.atInfo()
                    .addKeyValue("volume", volume)
                    .addKeyValue("result", success)
                    .log("local volume changed");
        } catch (IOException | UncheckedIOException e) {
            results.put(volume, e instanceof FileSystemException ? e.toString() : e.getMessage());
            loop.signalAfter(RETRY);
        }
    }

    /** Any user of a container can write; on the node only root can reach the volume. */
    private void create(String volume) throws IOException {
        if (Files.notExists(directory)) {
            Files.setAttribute(Durable.createDirectories(directory), "unix:mode", 0700);
        }
        try (var root = Descriptor.openTrusted(FileName.of(directory.toString()));
                var parent = root.openDirectory(FileName.CURRENT)) {
            if (parent.findStatus(FileName.entry(volume)).isEmpty()) {
                // It appears with its final mode, or not at all.
                FileName unfinished = FileName.entry("." + volume);
                try (var created = parent.ensureDirectory(unfinished, 0777)) {
                    created.setMode(0777);
                }
                parent.rename(unfinished, FileName.entry(volume));
            }
            parent.sync();
        }
    }

    private void remove(String volume) throws IOException {
        if (!LocalMounter.mountPoints(podsDirectory, volume).isEmpty()) {
            throw new IOException("a pod on the node still has the volume mounted");
        }
        if (Files.notExists(directory)) {
            return;
        }
        try (var root = Descriptor.openTrusted(FileName.of(directory.toString()));
                var parent = root.openDirectory(FileName.CURRENT)) {
            TreeRemoval.remove(parent, FileName.entry(volume));
            parent.sync();
        }
    }

    private void report(ObjectMeta stored) throws InterruptedException {
        var patch = JsonNodeFactory.instance.objectNode();
        if (!"true".equals(stored.getLabels().get(LocalVolumeProtocol.LABEL))) {
            patch.withObject("/metadata/labels").put(LocalVolumeProtocol.LABEL, "true");
        }
        Map.of(
                        LocalVolumeProtocol.DIRECTORY,
                        directory.toString(),
                        LocalVolumeProtocol.RESULTS,
                        LocalVolumeProtocol.format(results))
                .forEach(
                        (annotation, value) -> {
                            if (!stored.getAnnotations()
                                    .getOrDefault(annotation, "")
                                    .equals(value)) {
                                patch.withObject("/metadata/annotations")
                                        .put(annotation, value.isEmpty() ? null : value);
                            }
                        });
        if (!patch.isEmpty()) {
            var _ = nodes.patch(key, PatchType.MERGE, patch);
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
