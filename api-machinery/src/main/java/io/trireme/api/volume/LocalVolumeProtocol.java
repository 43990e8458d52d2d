package io.trireme.api.volume;

import tools.jackson.databind.JsonNode;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The handshake between the local provisioner and a node, in annotations of the Node. The
 * provisioner writes {@link #REQUESTS} and the node writes {@link #RESULTS}, each as lines of
 * {@code VOLUME=VALUE}. A node acts only on a request, never on the absence of an object, and a
 * request holds a name but no path.
 */
public final class LocalVolumeProtocol {
    /** The provisioner's name in StorageClasses and PersistentVolumes. */
    public static final String PROVISIONER = "trireme.io/local";

    /** On a PersistentVolume: the name of its provisioner. */
    public static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";

    /** Keeps a PersistentVolume until its node has removed the directory. */
    public static final String FINALIZER = "storage.trireme.io/local-volume";

    /** The key of a volume's node affinity. */
    public static final String HOSTNAME = "kubernetes.io/hostname";

    /** The label of a node that provides local volumes; its value is {@code true}. */
    public static final String LABEL = "storage.trireme.io/local-volumes";

    /** On a Node: the directory that holds its volumes. */
    public static final String DIRECTORY = "storage.trireme.io/local-volumes-directory";

    public static final String REQUESTS = "storage.trireme.io/requests";
    public static final String RESULTS = "storage.trireme.io/results";

    /** On a PersistentVolume: the node has not confirmed its directory yet. */
    public static final String CREATING = "storage.trireme.io/creating";

    /** On a PersistentVolume: the node has yet to put its deleted directory back. */
    public static final String RESTORING = "storage.trireme.io/restoring";

    /**
     * On a PersistentVolume: the id of the task that restores or moves it. No node mounts it
     * meanwhile, and its node affinity may change.
     */
    public static final String FILLING = "storage.trireme.io/filling";

    /** On a PersistentVolume: there is neither its data nor a copy, so its claim is Lost. */
    public static final String LOST = "storage.trireme.io/lost";

    /** On a Node: the deleted volumes whose data it keeps, newest first, and until when. */
    public static final String DELETED = "storage.trireme.io/deleted-volumes";

    /** A request. Its result is {@link #CREATED}, or the text of an error. */
    public static final String CREATE = "Create";

    /** A request. Its result is {@link #REMOVED}, or the text of an error. */
    public static final String REMOVE = "Remove";

    /** A request. Its result is {@link #RESTORED}, or the text of an error. */
    public static final String RESTORE = "Restore";

    public static final String RESTORED = "Restored";
    public static final String CREATED = "Created";
    public static final String REMOVED = "Removed";

    /** With {@link #VALUE_CHARS_MAX}, this keeps an annotation below 32 KiB. */
    public static final int LINES_MAX = 100;

    private static final int VALUE_CHARS_MAX = 240;
    private static final Pattern VOLUME = Pattern.compile("pvc-[a-z0-9-]{1,59}");

    private LocalVolumeProtocol() {}

    public static boolean isVolumeName(String name) {
        return VOLUME.matcher(name).matches();
    }

    /** Returns the node of a PersistentVolume of this provisioner; empty for any other. */
    public static Optional<String> findNode(JsonNode volume) {
        JsonNode provisioner = volume.at("/metadata/annotations").path(PROVISIONED_BY);
        if (!provisioner.asString("").equals(PROVISIONER) || !volume.at("/spec/local").isObject()) {
            return Optional.empty();
        }
        return volume.at("/spec/nodeAffinity/required/nodeSelectorTerms")
                .valueStream()
                .flatMap(term -> term.path("matchExpressions").valueStream())
                .filter(expression -> expression.path("key").asString("").equals(HOSTNAME))
                .flatMap(expression -> expression.path("values").valueStream())
                .map(JsonNode::asString)
                .findFirst();
    }

    /** Returns an annotation's values by volume. Lines with an invalid name are skipped. */
    public static SortedMap<String, String> parse(Map<String, String> annotations, String key) {
        var values = new TreeMap<String, String>();
        annotations
                .getOrDefault(key, "")
                .lines()
                .limit(LINES_MAX)
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2 && isVolumeName(parts[0]))
                .forEach(parts -> values.put(parts[0], parts[1]));
        return values;
    }

    /** Returns the annotation for the map's first entries; the others have to wait. */
    public static String format(Map<String, String> values) {
        return values.entrySet().stream()
                .limit(LINES_MAX)
                .map(entry -> entry.getKey() + "=" + oneLine(entry.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private static String oneLine(String text) {
        String line = text.replaceAll("[^ -~]", "?");
        return line.substring(0, Math.min(line.length(), VALUE_CHARS_MAX));
    }
}
