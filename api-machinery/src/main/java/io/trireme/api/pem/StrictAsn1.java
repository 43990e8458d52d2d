package io.trireme.api.pem;

import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1NumericString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.ASN1T61String;
import org.bouncycastle.asn1.ASN1UTF8String;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads ASN.1 with Bouncy Castle, and rejects what it tolerates but Go's {@code encoding/asn1} does
 * not. Failures are {@link IllegalArgumentException}s with Go's messages where those are known.
 */
final class StrictAsn1 {
    private StrictAsn1() {}

    /**
     * Reads one structure that fills the bytes. Encoding it again must give the same bytes, which
     * excludes indefinite and padded lengths, constructed strings, and fields that were skipped.
     */
    static <T extends ASN1Encodable> T read(byte[] der, Function<Object, T> structure) {
        ASN1Primitive primitive;
        try {
            primitive = ASN1Primitive.fromByteArray(der);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(syntaxError(String.valueOf(e.getMessage())), e);
        }
        if (primitive == null) {
            throw new IllegalArgumentException("asn1: syntax error: sequence truncated");
        }
        T value = as(primitive, structure);
        // Structures sort their sets, so they are compared in sorted form.
        if (!Arrays.equals(der, encoded(primitive))
                || !Arrays.equals(
                        encoded(primitive, ASN1Encoding.DER), encoded(value, ASN1Encoding.DER))) {
            throw new IllegalArgumentException("asn1: structure error: not in DER form");
        }
        return value;
    }

    /** Bouncy Castle reports an unexpected structure with many kinds of unchecked exceptions. */
    static <T> T as(Object value, Function<Object, T> structure) {
        try {
            return structure.apply(value);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("asn1: structure error: tags don't match", e);
        }
    }

    private static String syntaxError(String message) {
        if (message.contains("OID")) {
            return "asn1: syntax error: base 128 integer is not minimally encoded";
        }
        if (message.contains("malformed integer")) {
            return "asn1: structure error: integer not minimally-encoded";
        }
        return "asn1: syntax error: "
                + (message.contains("Extra data") ? "trailing data" : "data truncated");
    }

    /** Keeps the order of sets, which Go does not check. */
    static byte[] encoded(ASN1Encodable value) {
        return encoded(value, ASN1Encoding.DL);
    }

    private static byte[] encoded(ASN1Encodable value, String encoding) {
        try {
            return value.toASN1Primitive().getEncoded(encoding);
        } catch (IOException e) {
            throw new IllegalArgumentException("asn1: structure error: " + e.getMessage(), e);
        }
    }

    /** The text of a string; empty for the types that Go does not read as strings. */
    static Optional<String> findText(ASN1Encodable value) {
        return Optional.ofNullable(
                switch (value) {
                    case ASN1UTF8String text -> utf8(text);
                    case ASN1PrintableString text ->
                            matching(
                                    text.getString(),
                                    "[A-Za-z0-9 '()+,./:=?*&-]*",
                                    "PrintableString");
                    case ASN1IA5String text ->
                            matching(text.getString(), "\\p{ASCII}*", "IA5String");
                    case ASN1NumericString text ->
                            matching(text.getString(), "[0-9 ]*", "NumericString");
                    case ASN1T61String text -> text.getString();
                    case ASN1BMPString text ->
                            matching(
                                    text.getString(),
                                    "[\\x00-\\ud7ff\\ue000-\\ufffd]*",
                                    "BMPString");
                    default -> null;
                });
    }

    private static String utf8(ASN1UTF8String value) {
        try {
            return value.getString();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("asn1: invalid UTF-8 string", e);
        }
    }

    private static String matching(String text, String pattern, String type) {
        if (!text.matches(pattern)) {
            throw new IllegalArgumentException(
                    "asn1: syntax error: " + type + " contains invalid character");
        }
        return text;
    }
}
