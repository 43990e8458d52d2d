package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.annotation.JsonProperty;

import io.trireme.api.codec.Json;
import io.trireme.api.text.Sha256;
import io.trireme.config.ConfigException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One revision of a release, as Helm stores it in a Secret.
 *
 * @param config the names of the user's values
 * @param manifest its objects without the hooks; none once it is uninstalled
 * @param applyMethod {@code ssa} if Helm 4 uses server-side apply for the release
 */
record HelmRelease(
        int version,
        Info info,
        Map<String, Void> config,
        String manifest,
        List<StoredHook> hooks,
        @JsonProperty("apply_method") String applyMethod) {
    static final String SECRET_TYPE = "helm.sh/release.v1";
    static final String FIELD_MANAGER = "helm";
    private static final String HANDED_OVER = "Handed over by Trireme, without its values";

    /** Helm never supersedes the last revision, so this spares reading the earlier ones. */
    static final String CURRENT = "!=superseded";

    record Info(String status, String description) {}

    record StoredHook(String manifest) {}

    HelmRelease {
        Objects.requireNonNull(Objects.requireNonNull(info, "info").status(), "status");
        config = Objects.requireNonNullElse(config, Map.of());
        manifest = manifest == null || info.status().equals("uninstalled") ? "" : manifest;
        hooks = Objects.requireNonNullElse(hooks, List.of());
    }

    /**
     * @param status a label selector's requirement, such as {@link #CURRENT}
     */
    static Optional<HelmRelease> findLatest(
            DynamicClient client, String namespace, String name, String status)
            throws InterruptedException {
        String query = "?labelSelector=owner=helm,name=" + name + ",status" + status;
        return client.get("/api/v1/namespaces/" + namespace + "/secrets" + query).stream()
                .flatMap(list -> list.path("items").valueStream())
                .max(Comparator.comparingInt(one -> one.at("/metadata/labels/version").asInt(0)))
                .map(HelmRelease::decode);
    }

    private static HelmRelease decode(JsonNode secret) {
        try {
            byte[] json = Bundle.inflate(secret.at("/data/release").binaryValue());
            return JsonMapper.shared().readValue(json, HelmRelease.class);
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            throw new ConfigException(
                    "Helm's Secret " + secret.at("/metadata/name") + " cannot be read", e);
        }
    }

    /** The release that a live object belongs to, as NAMESPACE/NAME. */
    static Optional<String> findOwner(JsonNode live) {
        JsonNode annotations = live.at("/metadata/annotations");
        String namespace = annotations.path("meta.helm.sh/release-namespace").asString("");
        return annotations
                .optional("meta.helm.sh/release-name")
                .map(name -> namespace + "/" + name.asString());
    }

    static String secretName(String release, int version) {
        return "sh.helm.release.v1." + release + ".v" + version;
    }

    /** The Secret that Helm would have written after applying an add-on's objects. */
    static ObjectNode handOver(
            String name, Bundle stored, int version, String status, Instant now) {
        ObjectNode release = JsonNodeFactory.instance.objectNode();
        release.put("name", name).put("namespace", stored.namespace()).put("version", version);
        release.putObject("chart").putObject("metadata").put("name", name).put("version", "0.0.0");
        release.putObject("info")
                .put("status", status)
                .put("description", HANDED_OVER)
                .put("first_deployed", now.toString())
                .put("last_deployed", now.toString());
        var manifest = new StringBuilder();
        for (Manifest one : stored.select(_ -> false)) {
            if (stored.chart().isEmpty() || !RenderedChart.isInCrds(one)) {
                manifest.append(
                        "---\n" + yaml(new Ownership(name).mark(one, one.written())) + "\n");
            }
        }
        release.put("manifest", manifest.toString()).put("apply_method", "ssa");
        for (Manifest one : stored.hooks()) {
            Hook hook = Hook.of(one);
            ObjectNode entry = release.withArrayProperty("hooks").addObject();
            entry.put("name", one.written().name()).put("kind", one.written().kind());
            entry.put("manifest", yaml(one.tree())).put("weight", hook.weight());
            hook.events().forEach(entry.putArray("events")::add);
            hook.deletePolicies().forEach(entry.putArray("delete_policies")::add);
        }
        ObjectNode secret = JsonNodeFactory.instance.objectNode().put("type", SECRET_TYPE);
        secret.putObject("metadata")
                .put("name", secretName(name, version))
                .putObject("labels")
                .put("owner", "helm")
                .put("name", name)
                .put("status", status)
                .put("version", Integer.toString(version));
        secret.putObject("data")
                .put("release", Bundle.deflate(Json.write(release)).getBytes(US_ASCII));
        return secret;
    }

    /** JSON is YAML, except that YAML forbids these characters or takes them for line breaks. */
    private static String yaml(JsonNode object) {
        return Pattern.compile("[\\x7f-\\x9f\\u2028\\u2029\\ufffe\\uffff]")
                .matcher(object.toString())
                .replaceAll(one -> "\\\\u%04x".formatted(one.group().codePointAt(0)));
    }

    boolean is(String statusPattern) {
        return info.status().matches(statusPattern);
    }

    /** The health of a revision that is not deployed. */
    Health health() {
        String state = "Helm: " + info.description();
        return is("pending-.*") ? Health.waiting(state) : Health.failed(state);
    }

    boolean mayHaveValues() {
        return !config.isEmpty() || HANDED_OVER.equals(info.description());
    }

    String digest() {
        return Sha256.hex(manifest);
    }

    List<Manifest> objects() {
        return new RenderedChart(manifest).manifests();
    }

    List<Manifest> hookObjects() {
        return hooks.stream()
                .flatMap(one -> ManifestText.parseRendered("hook", one.manifest()).stream())
                .toList();
    }
}
