package io.trireme.apiserver.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.names.IpAddress;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.HeaderText;
import io.trireme.apiserver.User;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Encodes events as {@code audit.k8s.io/v1} JSON, in Go's field order. Owned by one thread. */
final class EventJson {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int USER_AGENT_MAX = 1024;

    /** Error messages about these resources may quote a secret from the request. */
    private static final Set<String> SENSITIVE = Set.of("secrets", "tokenreviews");

    private long second = Long.MIN_VALUE;
    private String secondText = "";

    byte[] encode(AuditEvent event) {
        var bytes = new ByteArrayOutputStream(1024);
        try (var out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            out.writeStartObject();
            writeRequest(event, out);
            if (event.request().info().resourceRequest()) {
                writeObjectRef(event, out);
            }
            writeBodies(event, out);
            out.writeStringProperty("requestReceivedTimestamp", time(event.request().received()));
            out.writeStringProperty("stageTimestamp", time(event.time()));
            writeAnnotations(event, out);
            out.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static void writeRequest(AuditEvent event, JsonGenerator out) {
        var request = event.request();
        out.writeStringProperty("kind", "Event");
        out.writeStringProperty("apiVersion", "audit.k8s.io/v1");
        out.writeStringProperty("level", request.detail().level().toString());
        out.writeStringProperty("auditID", HeaderText.decode(request.id()));
        out.writeStringProperty("stage", event.stage().toString());
        String path = escaped(request.info().path());
        out.writeStringProperty(
                "requestURI", request.query().isEmpty() ? path : path + "?" + request.query());
        out.writeStringProperty("verb", request.info().verb());
        writeUser("user", request.user(), out);
        event.impersonated().ifPresent(one -> writeImpersonation(one, out));
        writeList("sourceIPs", sourceIps(request), out);
        String agent = request.userAgent();
        writeText(
                "userAgent",
                agent.length() > USER_AGENT_MAX
                        ? HeaderText.decode(agent.substring(0, USER_AGENT_MAX)) + "...TRUNCATED"
                        : HeaderText.decode(agent),
                out);
    }

    private static void writeImpersonation(ImpersonatedUser impersonated, JsonGenerator out) {
        writeUser("impersonatedUser", impersonated.user(), out);
        if (!impersonated.constraint().isEmpty()) {
            out.writeObjectPropertyStart("authenticationMetadata");
            out.writeStringProperty("impersonationConstraint", impersonated.constraint());
            out.writeEndObject();
        }
    }

    private static void writeUser(String field, User user, JsonGenerator out) {
        out.writeObjectPropertyStart(field);
        writeText("username", user.name(), out);
        writeText("uid", user.uid(), out);
        writeList("groups", user.groups(), out);
        if (!user.extra().isEmpty()) {
            out.writeObjectPropertyStart("extra");
            user.extra().forEach((key, values) -> writeList(key, values, out));
            out.writeEndObject();
        }
        out.writeEndObject();
    }

    /** The addresses that proxies claim, then the peer's, which alone can be trusted. */
    private static List<String> sourceIps(AuditEvent.Request request) {
        var ips = new ArrayList<String>(1);
        if (!request.forwardedFor().isEmpty()) {
            for (String claimed : request.forwardedFor().split(",", -1)) {
                ip(claimed).ifPresent(ips::add);
            }
        }
        ip(request.realIp()).filter(ip -> !ips.contains(ip)).ifPresent(ips::add);
        String peer = request.remoteAddress();
        String host = peer.substring(0, Math.max(0, peer.lastIndexOf(':')));
        // Java prints an IPv6 address in full, with brackets and perhaps a zone.
        var own =
                host.startsWith("[")
                        ? ip(host.replaceAll("\\[|%.*|]", ""))
                        : Optional.of(host).filter(text -> !text.isEmpty());
        own.filter(ip -> ips.isEmpty() || !ips.getLast().equals(ip)).ifPresent(ips::add);
        return ips;
    }

    private static Optional<String> ip(String text) {
        return text.isEmpty()
                ? Optional.empty()
                : IpAddress.find(text.strip()).map(IpAddress::canonical);
    }

    private static void writeObjectRef(AuditEvent event, JsonGenerator out) {
        var info = event.request().info();
        out.writeObjectPropertyStart("objectRef");
        writeText("resource", info.resource(), out);
        writeText("namespace", info.namespace(), out);
        writeText("name", info.name().isEmpty() ? event.object().name() : info.name(), out);
        writeText("uid", event.object().uid(), out);
        writeText("apiGroup", info.group(), out);
        writeText("apiVersion", info.version(), out);
        writeText("resourceVersion", event.object().resourceVersion(), out);
        writeText("subresource", info.subresource(), out);
        out.writeEndObject();
    }

    private static void writeBodies(AuditEvent event, JsonGenerator out) {
        var response = event.responseBody().decode();
        if (event.code() != 0) {
            writeStatus(event, response, out);
        }
        event.requestBody().decode().ifPresent(body -> write("requestObject", body, event, out));
        if (event.request().detail().level().includes(AuditLevel.REQUEST_RESPONSE)) {
            response.ifPresent(body -> write("responseObject", body, event, out));
        }
    }

    private static void writeStatus(
            AuditEvent event, Optional<JsonNode> response, JsonGenerator out) {
        out.writeObjectPropertyStart("responseStatus");
        out.writeObjectPropertyStart("metadata");
        out.writeEndObject();
        if (response.isPresent() && response.get().path("kind").asString("").equals("Status")) {
            boolean redacted =
                    event.authorized()
                            && event.code() >= 400
                            && SENSITIVE.contains(event.request().info().resource())
                            && !event.request().detail().level().includes(AuditLevel.REQUEST);
            for (String field :
                    redacted
                            ? List.of("status", "reason")
                            : List.of("status", "message", "reason", "details")) {
                if (response.get().has(field)) {
                    writeTree(field, response.get().get(field), out);
                }
            }
        }
        out.writeNumberProperty("code", event.code());
        out.writeEndObject();
    }

    private static void write(String field, JsonNode body, AuditEvent event, JsonGenerator out) {
        if (event.request().detail().omitManagedFields()) {
            AuditedBody.removeManagedFields(body);
        }
        writeTree(field, body, out);
    }

    private static void writeAnnotations(AuditEvent event, JsonGenerator out) {
        var level = event.request().detail().level();
        boolean truncated =
                event.requestBody().tooLarge()
                        || (event.responseBody().tooLarge()
                                && level.includes(AuditLevel.REQUEST_RESPONSE));
        if (event.annotations().isEmpty() && !truncated) {
            return;
        }
        out.writeObjectPropertyStart("annotations");
        if (truncated && !event.annotations().containsKey(AuditAnnotations.TRUNCATED)) {
            out.writeStringProperty(AuditAnnotations.TRUNCATED, "true");
        }
        event.annotations().forEach(out::writeStringProperty);
        out.writeEndObject();
    }

    /** RFC 3339 with microseconds. Formatting a date is slow, so the last second is kept. */
    private String time(Instant time) {
        if (time.getEpochSecond() != second) {
            second = time.getEpochSecond();
            secondText = time.truncatedTo(ChronoUnit.SECONDS).toString().replace('Z', '.');
        }
        return secondText + Integer.toString(1_000_000 + time.getNano() / 1000).substring(1) + "Z";
    }

    /** Percent-encodes a path as Go's {@code url.URL} does. */
    private static String escaped(String path) {
        var text = new StringBuilder(path.length());
        for (byte b : path.getBytes(UTF_8)) {
            if (b > 0 && (Character.isLetterOrDigit(b) || "/-_.~$&+,:;=@".indexOf(b) >= 0)) {
                text.append((char) b);
            } else {
                text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return text.toString();
    }

    private static void writeTree(String field, JsonNode value, JsonGenerator out) {
        out.writeName(field);
        out.writeRawValue(new String(Json.write(value), UTF_8));
    }

    private static void writeText(String field, String value, JsonGenerator out) {
        if (!value.isEmpty()) {
            out.writeStringProperty(field, value);
        }
    }

    private static void writeList(String field, List<String> values, JsonGenerator out) {
        if (!values.isEmpty()) {
            out.writeArrayPropertyStart(field);
            values.forEach(out::writeString);
            out.writeEndArray();
        }
    }
}
