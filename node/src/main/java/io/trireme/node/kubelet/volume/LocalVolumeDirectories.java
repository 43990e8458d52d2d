package io.trireme.node.kubelet.volume;

import static io.trireme.api.volume.LocalVolumeProtocol.CREATE;
import static io.trireme.api.volume.LocalVolumeProtocol.CREATED;
import static io.trireme.api.volume.LocalVolumeProtocol.REMOVE;
import static io.trireme.api.volume.LocalVolumeProtocol.REMOVED;
import static io.trireme.api.volume.LocalVolumeProtocol.RESTORE;
import static io.trireme.api.volume.LocalVolumeProtocol.RESTORED;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.common.io.Durable;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.RestoredVersion;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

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
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The node's part of the local provisioner: it creates and removes the directories that the Node's
 * annotation requests ({@link LocalVolumeProtocol}), and touches no others. A removed directory is
 * first kept among the {@link DeletedVolumes}.
 */
public final class LocalVolumeDirectories implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalVolumeDirectories.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration RESYNC_PERIOD = Duration.ofMinutes(10);

    /** How often free space is checked while deleted volumes are kept. */
    private static final Duration PURGE_PERIOD = Duration.ofSeconds(5);

    private static final Duration UNMOUNT_WAIT = Duration.ofMinutes(2);
    private static final String WORK = ".work-";

    private final DeletedVolumes deleted;
    private final Path directory;
    private final Path podsDirectory;
    private final ObjectKey key;
    private final ResourceClient<Node> nodes;
    private final Informer<Node> informer;
    private final Tasks tasks = new Tasks();
    private final Wakeup creator = new Wakeup();

    /** Removal has its own thread, since a large volume takes minutes. */
    private final Wakeup remover = new Wakeup();

    /** Purging has its own thread, since it must go on while the API is unreachable. */
    private final Wakeup purger = new Wakeup();

    private final Map<String, String> results = new ConcurrentSkipListMap<>();

    private LocalVolumeDirectories(
            Path directory, Duration retention, Path podsDirectory, NodeContext context) {
        this.deleted = new DeletedVolumes(directory, retention, context.clock());
        this.directory = directory;
        this.podsDirectory = podsDirectory;
        this.key = ObjectKey.clusterScoped(context.nodeName());
        this.nodes = context.client().resource(Node.class);
        this.informer = context.informer(AgentWatch.OWN_NODE);
    }

    /**
     * @param directory absolute; it is created with the first volume
     * @param retention how long the data of a deleted volume is kept
     */
    public static LocalVolumeDirectories open(
            Path directory, Duration retention, Path podsDirectory, NodeContext context) {
        var volumes = new LocalVolumeDirectories(directory, retention, podsDirectory, context);
        volumes.start("local-volume-creator", volumes.creator, volumes::createAndReport);
        volumes.start("local-volume-remover", volumes.remover, volumes::removeRequested);
        volumes.start("local-volume-purger", volumes.purger, volumes::purge);
        return volumes;
    }

    private void start(String name, Wakeup wakeup, Step step) {
        informer.addHandler(new NodeChanges(wakeup));
        tasks.start(name, () -> BackgroundLoop.repeat(step, RETRY, wakeup));
    }

    private static Map<String, String> requests(Node node) {
        return LocalVolumeProtocol.parse(
                node.getMetadata().getAnnotations(), LocalVolumeProtocol.REQUESTS);
    }

    /** A request in the saved state may have been withdrawn, and its volume deleted since. */
    private Optional<Node> findNode() {
        return informer.find(key).filter(node -> !RestoredVersion.isOn(node));
    }

    /** The volumes with this request that do not have its result yet. */
    private List<String> pending(String request, String result) {
        return findNode().map(LocalVolumeDirectories::requests).orElse(Map.of()).entrySet().stream()
                .filter(entry ->
                        entry.getValue().equals(request)
                                && !result.equals(results.get(entry.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    private Duration createAndReport() throws IOException, InterruptedException {
        for (String volume : pending(CREATE, CREATED)) {
            attempt(volume, CREATED, creator, () -> create(volume));
        }
        for (String volume : pending(RESTORE, RESTORED)) {
            attempt(volume, RESTORED, creator, () -> deleted.restore(volume));
        }
        Optional<Node> node = findNode();
        if (node.isPresent()) {
            results.keySet().retainAll(requests(node.get()).keySet());
            report(node.get().getMetadata());
        }
        return RESYNC_PERIOD;
    }

    private Duration removeRequested() throws IOException, InterruptedException {
        for (String volume : pending(REMOVE, REMOVED)) {
            // The cache may be behind a request that has been withdrawn.
            if (REMOVE.equals(requests(nodes.require(key)).get(volume))) {
                attempt(volume, REMOVED, remover, () -> remove(volume));
                creator.signal();
                purger.signal();
            }
        }
        return RESYNC_PERIOD;
    }

    private Duration purge() throws IOException, InterruptedException {
        // A stopping agent need not wait: the next start finishes an abandoned purge.
        // A copy gives up by itself on a short disk, and must not cost a deleted volume's data.
        while (Blocking.read(() -> deleted.purgeOldest(workTasks().isEmpty()))) {
            creator.signal();
        }
        return Blocking.read(deleted::isEmpty) ? RESYNC_PERIOD : PURGE_PERIOD;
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
        try (var parent = openDirectory()) {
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

    private Descriptor openDirectory() throws IOException {
        if (Files.notExists(directory)) {
            Files.setAttribute(Durable.createDirectories(directory), "unix:mode", 0700);
        }
        try (var root = Descriptor.openTrusted(FileName.of(directory.toString()))) {
            return root.openDirectory(FileName.CURRENT);
        }
    }

    private void remove(String volume) throws IOException {
        requireUnmounted(volume);
        deleted.add(volume);
    }

    private void requireUnmounted(String volume) throws IOException {
        if (!podUids(volume).isEmpty()) {
            throw new IOException("a pod on the node still has the volume mounted");
        }
    }

    /** The directory that holds the volumes. */
    public Path directory() {
        return directory;
    }

    /** The volumes that this node has. */
    public Set<String> names() throws IOException {
        return entries("").stream()
                .filter(LocalVolumeProtocol::isVolumeName)
                .collect(Collectors.toSet());
    }

    /** The directory of a volume that must exist. */
    public Path require(String volume) throws IOException {
        if (!names().contains(volume)) {
            throw new IOException("the directory " + directory.resolve(volume) + " is missing");
        }
        return directory.resolve(volume);
    }

    /** The pods that have a volume mounted. */
    public List<String> podUids(String volume) throws IOException {
        return LocalMounter.mountPoints(podsDirectory, volume).stream()
                .map(point -> podsDirectory.relativize(point).getName(0).toString())
                .toList();
    }

    /** Waits for the teardown of deleted pods. */
    public void awaitUnmounted(String volume) throws IOException, InterruptedException {
        var deadline = Deadline.in(UNMOUNT_WAIT);
        while (!podUids(volume).isEmpty() && !deadline.passed()) {
            Thread.sleep(50);
        }
        requireUnmounted(volume);
    }

    /** Keeps a volume's directory like that of a deleted one, if it exists. */
    public void setAside(String volume) throws IOException, InterruptedException {
        if (names().contains(volume)) {
            awaitUnmounted(volume);
            Blocking.run(() -> deleted.add(volume));
            creator.signal();
            purger.signal();
        }
    }

    /** The tasks that have a work directory. */
    public Set<String> workTasks() throws IOException {
        return entries(WORK);
    }

    /** Returns a task's work directory, which is on the volumes' file system. */
    public Path createWork(String task) throws IOException {
        try (var parent = openDirectory()) {
            parent.ensureDirectory(FileName.entry(WORK + task), 0700).close();
            parent.sync();
        }
        return directory.resolve(WORK + task);
    }

    /** Removes a task's work directory, if it exists. */
    public void removeWork(String task) throws IOException {
        Blocking.run(() -> {
            try (var parent = openDirectory()) {
                TreeRemoval.remove(parent, FileName.entry(WORK + task));
            }
        });
    }

    /** The names that begin with a prefix, without it. */
    private Set<String> entries(String prefix) throws IOException {
        if (!Files.isDirectory(directory)) {
            return Set.of();
        }
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .map(name -> name.substring(prefix.length()))
                    .collect(Collectors.toSet());
        }
    }

    private void report(ObjectMeta stored) throws IOException, InterruptedException {
        // The results come first, so that a volume that is reported as removed is also listed.
        String reported = LocalVolumeProtocol.format(results);
        String kept = LocalVolumeProtocol.format(Blocking.read(deleted::expiries));
        var patch = JsonNodeFactory.instance.objectNode();
        if (!"true".equals(stored.getLabels().get(LocalVolumeProtocol.LABEL))) {
            patch.withObject("/metadata/labels").put(LocalVolumeProtocol.LABEL, "true");
        }
        Map.of(
                        LocalVolumeProtocol.DIRECTORY,
                        directory.toString(),
                        LocalVolumeProtocol.RESULTS,
                        reported,
                        LocalVolumeProtocol.DELETED,
                        kept)
                .forEach((annotation, value) -> {
                    if (!stored.getAnnotations().getOrDefault(annotation, "").equals(value)) {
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
