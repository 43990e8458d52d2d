package io.trireme.apiserver.routes;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodyWriter;
import io.trireme.apiserver.HttpHeaders;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Strong entity tags over a document's bytes. */
final class EntityTag {
    private static final byte[] NOTHING = {};

    private EntityTag() {}

    /** Quoted, 128 hex digits, as Kubernetes makes them. */
    static String of(byte[] document) {
        var digest = newDigest();
        digest.update(document);
        return of(digest);
    }

    /** The tag of the bytes that a {@link #newDigest} has been given. */
    static String of(MessageDigest digest) {
        return '"' + HexFormat.of().withUpperCase().formatHex(digest.digest()) + '"';
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-512");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-512", e);
        }
    }

    /** 304 if the client has the document already. */
    static ApiReply unlessKnown(
            ApiRequest request, String tag, HttpHeaders headers, byte[] document) {
        return isKnown(request, tag)
                ? new ApiReply.Full(304, headers, NOTHING)
                : new ApiReply.Full(200, headers, document);
    }

    /** As above, for a document that is written while it is sent. */
    static ApiReply unlessKnown(
            ApiRequest request, String tag, HttpHeaders headers, BodyWriter document) {
        return isKnown(request, tag)
                ? new ApiReply.Full(304, headers, NOTHING)
                : new ApiReply.Streaming(200, headers, document);
    }

    private static boolean isKnown(ApiRequest request, String tag) {
        return request.headers().all("If-None-Match").stream()
                .anyMatch(value -> value.contains(tag) || value.equals("*"));
    }
}
