package io.trireme.api.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Encodings that lenient parsers accept. The requests are written in hex, and are not signed. */
class StrictRequestTest {
    private static final String CN = "0603550403";
    private static final String O = "060355040a";
    private static final String SAN = "0603551d11";
    private static final String ED25519 = "300506032b6570";
    private static final String JOE = attribute(CN, "0c036a6f65");
    private static final String NOT_DER = "asn1: structure error: not in DER form";

    static Stream<Arguments> rejected() {
        String plain = request(JOE, "");
        String dns = extension(SAN, tlv("30", "820161"));
        return Stream.of(
                arguments(
                        request(attribute("06045504800a", "0c0161"), ""),
                        "asn1: syntax error: base 128 integer is not minimally encoded"),
                arguments(
                        request(JOE, extensions(extension("0604551d8011", tlv("30", "820161")))),
                        "asn1: syntax error: base 128 integer is not minimally encoded"),
                arguments(plain + "00", "asn1: syntax error: trailing data"),
                arguments("3080" + plain.substring(4) + "0000", NOT_DER),
                arguments(request(attribute(CN, "0c81036a6f65"), ""), NOT_DER),
                arguments(request(attribute(CN, "0c02c0af"), ""), "asn1: invalid UTF-8 string"),
                arguments(
                        request(attribute(CN, "130140"), ""),
                        "asn1: syntax error: PrintableString contains invalid character"),
                arguments(
                        request(attribute(CN, "1601fc"), ""),
                        "asn1: syntax error: IA5String contains invalid character"),
                arguments(
                        request(attribute(O, "1c0400000061"), ""),
                        "x509: invalid RDNSequence: invalid attribute value: unsupported string type"),
                arguments(
                        request(JOE, extensions(dns + dns)),
                        "x509: certificate request contains duplicate requested extensions"),
                arguments(
                        request(JOE, extensions(dns) + extensions(dns)),
                        "x509: certificate request contains duplicate requested extensions"),
                arguments(
                        request(JOE, extensions(extension(SAN, tlv("30", "820161") + "00"))),
                        "asn1: syntax error: trailing data"),
                arguments(
                        request(JOE, extensions(extension(SAN, tlv("30", "8201fc")))),
                        "x509: SAN dNSName is malformed"),
                arguments(
                        request(JOE, extensions(extension(SAN, tlv("30", "87020a00")))),
                        "x509: cannot parse IP address of length 2"),
                arguments(
                        request(JOE, extensions(extension(SAN, tlv("30", "a70604040a000001")))),
                        NOT_DER),
                arguments("3080".repeat(50_000), "asn1: syntax error: data truncated"));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource
    void rejected(String hex, String message) {
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> parse(hex)).getMessage());
    }

    @Test
    void wellFormedRequestKeepsItsBytesAndTheOrderOfItsSets() {
        String groups = tlv("31", tlv("30", O + "13032a2661") + tlv("30", O + "0c0162"));
        String hex =
                request(
                        groups + attribute(CN, "0c02c3bc"),
                        extensions(extension(SAN, tlv("30", "82016187040a000001"))));

        var request = parse(hex);

        assertEquals("ü", request.commonName());
        assertEquals(List.of("*&a", "b"), request.organizations());
        assertEquals(Optional.of(List.of("a", "10.0.0.1")), request.findHosts());
        assertEquals(hex, HexFormat.of().formatHex(request.der()));
    }

    private static CertificateRequest parse(String hex) {
        String base64 = Base64.getMimeEncoder().encodeToString(HexFormat.of().parseHex(hex));
        String pem = "-----BEGIN CERTIFICATE REQUEST-----\n%s\n-----END CERTIFICATE REQUEST-----\n";
        return CertificateRequest.parse(pem.replace("%s", base64).getBytes(US_ASCII));
    }

    private static String request(String subject, String attributes) {
        String key = tlv("30", ED25519 + "03020001");
        String info = tlv("30", "020100" + tlv("30", subject) + key + tlv("a0", attributes));
        return tlv("30", info + ED25519 + "03020001");
    }

    private static String attribute(String id, String value) {
        return tlv("31", tlv("30", id + value));
    }

    private static String extensions(String list) {
        return tlv("30", "06092a864886f70d01090e" + tlv("31", tlv("30", list)));
    }

    private static String extension(String id, String value) {
        return tlv("30", id + tlv("04", value));
    }

    private static String tlv(String tag, String content) {
        int length = content.length() / 2;
        return tag + (length < 128 ? "" : "81") + "%02x".formatted(length) + content;
    }
}
