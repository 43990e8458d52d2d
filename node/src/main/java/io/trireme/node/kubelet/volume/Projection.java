package io.trireme.node.kubelet.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapProjection;
import io.fabric8.kubernetes.api.model.DownwardAPIProjection;
import io.fabric8.kubernetes.api.model.DownwardAPIVolumeFile;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ProjectedVolumeSource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretProjection;
import io.fabric8.kubernetes.api.model.ServiceAccountTokenProjection;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.env.DownwardApi;
import io.trireme.node.kubelet.reference.ReferencedObjects;

import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The files that one ConfigMap, Secret, downward API or projected volume should hold now. The first
 * three are treated as projected volumes with one source.
 */
final class Projection {
    private static final int MODE_DEFAULT = 0644;

    /**
     * A refresh holds all files in memory, and a pod can name one large key any number of times.
     */
    private static final int BYTES_MAX = 32 << 20;

    /** The places that contents come from. */
    record Sources(
            ReferencedObjects objects, DownwardApi downwardApi, ServiceAccountTokens tokens) {}

    private final Pod pod;
    private final Sources sources;
    private final Map<String, byte[]> published;
    private final Instant now;
    private final Map<String, ProjectedFile> files = new TreeMap<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private long bytes;
    private boolean complete = true;
    private Optional<Instant> refreshAt = Optional.empty();

    private Projection(Pod pod, Sources sources, Map<String, byte[]> published, Instant now) {
        this.pod = pod;
        this.sources = sources;
        this.published = published;
        this.now = now;
    }

    /**
     * Reads all sources, also after one has failed.
     *
     * @param published the files that the volume holds
     */
    static Projection collect(
            Pod pod, Volume volume, Sources sources, Map<String, byte[]> published, Instant now)
            throws InterruptedException {
        var projection = new Projection(pod, sources, published, now);
        ProjectedVolumeSource projected = asProjected(volume);
        int defaultMode = requireNonNullElse(projected.getDefaultMode(), MODE_DEFAULT);
        for (VolumeProjection source : projected.getSources()) {
            try {
                projection.add(source, defaultMode);
            } catch (VolumeException
                    | ContainerConfigException
                    | ApiClientException
                    | ApiUnreachableException e) {
                projection.problems.add(e.getMessage());
                projection.complete = false;
            }
        }
        return projection;
    }

    private static ProjectedVolumeSource asProjected(Volume volume) {
        var source = new VolumeProjection();
        Integer defaultMode;
        if (volume.getConfigMap() != null) {
            var from = volume.getConfigMap();
            source.setConfigMap(
                    new ConfigMapProjection(from.getItems(), from.getName(), from.getOptional()));
            defaultMode = from.getDefaultMode();
        } else if (volume.getSecret() != null) {
            var from = volume.getSecret();
            source.setSecret(
                    new SecretProjection(
                            from.getItems(), from.getSecretName(), from.getOptional()));
            defaultMode = from.getDefaultMode();
        } else if (volume.getDownwardAPI() != null) {
            source.setDownwardAPI(new DownwardAPIProjection(volume.getDownwardAPI().getItems()));
            defaultMode = volume.getDownwardAPI().getDefaultMode();
        } else {
            return volume.getProjected();
        }
        var projected = new ProjectedVolumeSource();
        projected.setDefaultMode(defaultMode);
        projected.setSources(List.of(source));
        return projected;
    }

    /** Returns the files by path; empty if a source could not be read. */
    Optional<Map<String, ProjectedFile>> files() {
        return complete ? Optional.of(files) : Optional.empty();
    }

    /** Modes and owners come from immutable fields of the pod, so only contents can differ. */
    boolean equalsPublished() {
        return files.keySet().equals(published.keySet())
                && files.entrySet().stream()
                        .allMatch(file ->
                                Arrays.equals(
                                        file.getValue().content(), published.get(file.getKey())));
    }

    Optional<String> problem() {
        return problems.stream()
                .findFirst()
                .map(first -> problems.size() == 1 ? first : problems.toString());
    }

    /** Returns when the first token is due. */
    Optional<Instant> refreshAt() {
        return refreshAt;
    }

    private void add(VolumeProjection source, int defaultMode) throws InterruptedException {
        if (source.getConfigMap() != null) {
            addConfigMap(source.getConfigMap(), defaultMode);
        } else if (source.getSecret() != null) {
            addSecret(source.getSecret(), defaultMode);
        } else if (source.getDownwardAPI() != null) {
            source.getDownwardAPI().getItems().forEach(item -> addField(item, defaultMode));
        } else if (source.getServiceAccountToken() != null) {
            addToken(source.getServiceAccountToken(), defaultMode);
        } else {
            var kinds = ObjectCodec.toTree(source).properties().iterator();
            if (kinds.hasNext()) {
                throw new VolumeException(
                        "projected source " + kinds.next().getKey() + " is not supported yet");
            }
        }
    }

    private void addConfigMap(ConfigMapProjection source, int defaultMode)
            throws InterruptedException {
        boolean optional = requireNonNullElse(source.getOptional(), false);
        var found =
                sources.objects().findConfigMap(pod.getMetadata().getNamespace(), source.getName());
        if (found.isEmpty() && !optional) {
            throw new VolumeException("configmap \"" + source.getName() + "\" not found");
        }
        var data = decode(found.map(ConfigMap::getBinaryData).orElse(Map.of()));
        found.map(ConfigMap::getData)
                .orElse(Map.of())
                .forEach((key, text) -> data.put(key, text.getBytes(UTF_8)));
        Optional<String> missing = addKeys(data, source.getItems(), defaultMode);
        if (missing.isPresent() && !optional) {
            throw new VolumeException(
                    "configmap references non-existent config key: " + missing.get());
        }
    }

    private void addSecret(SecretProjection source, int defaultMode) throws InterruptedException {
        boolean optional = requireNonNullElse(source.getOptional(), false);
        var found =
                sources.objects().findSecret(pod.getMetadata().getNamespace(), source.getName());
        if (found.isEmpty() && !optional) {
            throw new VolumeException("secret \"" + source.getName() + "\" not found");
        }
        var data = decode(found.map(Secret::getData).orElse(Map.of()));
        Optional<String> missing = addKeys(data, source.getItems(), defaultMode);
        if (missing.isPresent() && !optional) {
            throw new VolumeException("references non-existent secret key: " + missing.get());
        }
    }

    private static Map<String, byte[]> decode(Map<String, String> base64) {
        var data = new TreeMap<String, byte[]>();
        base64.forEach((key, text) ->
                data.put(key, Base64.getDecoder().decode(requireNonNullElse(text, ""))));
        return data;
    }

    /** Adds the listed keys, or all if none is listed. Returns the first key that is missing. */
    private Optional<String> addKeys(
            Map<String, byte[]> data, List<KeyToPath> items, int defaultMode) {
        if (items.isEmpty()) {
            data.forEach((key, content) -> put(key, content, defaultMode));
        }
        for (KeyToPath item : items) {
            if (data.containsKey(item.getKey())) {
                put(
                        item.getPath(),
                        data.get(item.getKey()),
                        requireNonNullElse(item.getMode(), defaultMode));
            }
        }
        return items.stream()
                .map(KeyToPath::getKey)
                .filter(key -> !data.containsKey(key))
                .findFirst();
    }

    private void addField(DownwardAPIVolumeFile item, int defaultMode) {
        String value =
                item.getFieldRef() != null
                        ? DownwardApi.field(pod, item.getFieldRef().getFieldPath())
                        : sources.downwardApi().resource(pod, item.getResourceFieldRef());
        put(item.getPath(), value.getBytes(UTF_8), requireNonNullElse(item.getMode(), defaultMode));
    }

    private void addToken(ServiceAccountTokenProjection source, int defaultMode)
            throws InterruptedException {
        String path = ProjectedFile.canonicalPath(source.getPath());
        var token = sources.tokens().find(source, Optional.ofNullable(published.get(path)));
        if (token.isEmpty() || !now.isBefore(token.get().refreshAt())) {
            try {
                token = Optional.of(sources.tokens().issue(pod, source));
            } catch (VolumeException e) {
                if (token.isEmpty()) {
                    throw e;
                }
                // The old token stays, and the volume's other files are still updated.
                problems.add(e.getMessage());
            }
        }
        Instant due = token.get().refreshAt();
        refreshAt = Optional.of(refreshAt.filter(due::isAfter).orElse(due));
        var ownership = Ownership.of(pod);
        byte[] content = token.get().value().getBytes(UTF_8);
        files.put(
                path,
                new ProjectedFile(content, ownership.tokenMode(defaultMode), ownership.user()));
    }

    private void put(String path, byte[] content, int mode) {
        bytes += content.length;
        if (bytes > BYTES_MAX) {
            throw new VolumeException("the volume's files exceed the limit of 32 MiB");
        }
        files.put(
                ProjectedFile.canonicalPath(path),
                new ProjectedFile(content, mode & 0777, Descriptor.UNCHANGED));
    }
}
