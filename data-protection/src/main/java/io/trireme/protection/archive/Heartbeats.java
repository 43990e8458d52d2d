package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.protection.encryption.PastKeys;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.WatchEvent;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The writes that only show that their writer lives. The archive leaves them out.
 *
 * @param keys needed because a provider configuration may encrypt any resource
 */
record Heartbeats(Supplier<PastKeys> keys) {
    private static final Bytes LEASES = Bytes.utf8("/registry/coordination.k8s.io/leases/");
    private static final Bytes NODES = Bytes.utf8("/registry/core/nodes/");

    /** The keys by which API servers announce themselves. */
    private static final Bytes SERVERS = Bytes.utf8("/trireme/master");

    /** Older clients elect their leader with an annotation on these. */
    private static final Bytes ENDPOINTS = Bytes.utf8("/registry/core/endpoints/");

    private static final String LEADER = "control-plane.alpha.kubernetes.io/leader";

    /** The JSON before each string that a renewal changes. */
    private static final List<String> RENEWED =
            Stream.of(
                            "renewTime",
                            "time",
                            "resourceVersion",
                            "trireme.io/fence-renewal",
                            "trireme.io/fence-guarded-renewal")
                    .map(name -> "\"" + name + "\":\"")
                    .toList();

    /** The part of an encrypted value that names its key. A write with another key is a change. */
    private static final Pattern KEY_NAME = Pattern.compile("k8s:enc:([^:]*:){3}");

    boolean isHeartbeat(WatchEvent event) {
        return event instanceof WatchEvent.Put(var entry, var previous)
                && canBeat(entry.key())
                && previous.isPresent()
                && lasting(entry).equals(lasting(previous.get()));
    }

    /** An entry without the parts that a heartbeat changes. */
    KeyValue lasting(KeyValue entry) {
        if (!canBeat(entry.key())) {
            return entry;
        }
        Matcher keyName = KEY_NAME.matcher(text(entry.value()));
        boolean encrypted = keyName.lookingAt();
        String plain =
                text(encrypted ? keys.get().findPlain(entry).orElse(entry.value()) : entry.value());
        boolean object = entry.key().startsWith(NODES) || entry.key().startsWith(ENDPOINTS);
        if (entry.key().startsWith(ENDPOINTS) && !plain.contains(LEADER)) {
            return entry;
        }
        String value =
                (encrypted ? keyName.group() : "")
                        + (object ? lastingObject(plain) : withoutRenewed(plain));
        return new KeyValue(
                entry.key(), Bytes.utf8(value), entry.created(), entry.created(), 1, entry.lease());
    }

    /** Uses no regular expression, because every server runs it twice for each node's renewal. */
    private static String withoutRenewed(String json) {
        String rest = json;
        for (String field : RENEWED) {
            rest = withoutString(rest, field);
        }
        return rest;
    }

    private static String withoutString(String json, String field) {
        var kept = new StringBuilder();
        int from = 0;
        for (int at = json.indexOf(field); at >= 0; at = json.indexOf(field, from)) {
            int end = json.indexOf('"', at + field.length());
            if (end < 0) {
                break;
            }
            kept.append(json, from, at);
            from = end + 1;
        }
        return from == 0 ? json : kept.append(json, from, json.length()).toString();
    }

    /** Parses the object, because a user's label or annotation may have any name. */
    private static String lastingObject(String json) {
        JsonNode object;
        try {
            object = JsonMapper.shared().readTree(json);
        } catch (JacksonException _) {
            return json;
        }
        remove(object.path("metadata"), "resourceVersion");
        object.at("/metadata/managedFields").forEach(manager -> remove(manager, "time"));
        object.at("/status/conditions")
                .forEach(condition -> remove(condition, "lastHeartbeatTime"));
        if (object.at("/metadata/annotations") instanceof ObjectNode annotations
                && annotations.path(LEADER).isString()) {
            annotations.put(LEADER, withoutRenewed(annotations.path(LEADER).asString()));
        }
        return object.toString();
    }

    private static void remove(JsonNode parent, String field) {
        if (parent instanceof ObjectNode object) {
            object.remove(field);
        }
    }

    private static String text(Bytes value) {
        return new String(value.array(), ISO_8859_1);
    }

    private static boolean canBeat(Bytes key) {
        return key.startsWith(LEASES)
                || key.startsWith(SERVERS)
                || key.startsWith(NODES)
                || key.startsWith(ENDPOINTS);
    }
}
