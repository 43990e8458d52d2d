package io.trireme.apiserver.audit;

import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

/**
 * One stage of one request, not yet encoded.
 *
 * @param authorized whether the request reached its handler
 * @param code of the response, or 0 before there is one
 * @param responseBody also kept below level RequestResponse if it may be a Status
 */
record AuditEvent(
        Request request,
        AuditStage stage,
        Instant time,
        Optional<ImpersonatedUser> impersonated,
        boolean authorized,
        AuditAnnotations.ObjectIdentity object,
        SortedMap<String, String> annotations,
        int code,
        AuditedBody requestBody,
        AuditedBody responseBody) {

    /** An estimate for the records, the users and the short strings of one event. */
    private static final int OVERHEAD_BYTES = 768;

    /** The fields that are known when a request arrives. Header values are as on the wire. */
    record Request(
            String id,
            AuditRule.Detail detail,
            Instant received,
            RequestInfo info,
            String query,
            User user,
            String userAgent,
            String forwardedFor,
            String realIp,
            String remoteAddress) {}

    /** The heap that this event keeps alive, approximately. */
    long weight() {
        long chars =
                2L * request.info().path().length()
                        + request.query().length()
                        + request.userAgent().length()
                        + request.forwardedFor().length()
                        + request.realIp().length()
                        + object.name().length()
                        + object.uid().length()
                        + object.resourceVersion().length()
                        + weight(request.user())
                        + impersonated.map(one -> weight(one.user())).orElse(0L);
        for (var annotation : annotations.entrySet()) {
            chars += annotation.getKey().length() + annotation.getValue().length();
        }
        // A path of many short segments is kept as as many strings.
        long segments = 48L * request.info().parts().size();
        return OVERHEAD_BYTES
                + chars
                + segments
                + requestBody.bytes().length
                + responseBody.bytes().length;
    }

    private static long weight(User user) {
        long chars = user.name().length();
        for (String group : user.groups()) {
            chars += group.length();
        }
        for (var values : user.extra().values()) {
            for (String value : values) {
                chars += value.length();
            }
        }
        return chars;
    }
}
