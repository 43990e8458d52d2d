package io.trireme.common.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

final class PemTest {
    /** Of openssl req -x509 -newkey ed25519 -subj /CN=a, and /CN=b. */
    private static final String A =
            """
            -----BEGIN CERTIFICATE-----
            MIIBLjCB4aADAgECAhRAIArfRc081fwK8p2Key7xRAe6LzAFBgMrZXAwDDEKMAgG
            A1UEAwwBYTAgFw0yNjExMjcwMTM2MjVaGA8yMTI2MTEwMzAxMzYyNVowDDEKMAgG
            A1UEAwwBYTAqMAUGAytlcAMhAJHnj/D06Yp6E0NI1JEnb2YIV3h3gvIwLv34NGWK
            VJGTo1MwUTAdBgNVHQ4EFgQUWKyEsCMd6VGMCaQebKv8yfngZZUwHwYDVR0jBBgw
            FoAUWKyEsCMd6VGMCaQebKv8yfngZZUwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
            QQBSf5XDlUJQSfgi/l8PA1m1fnVXTViypsld6UM9Z+3Z6HzO7m1llkW6aW7FRgFb
            vinQV4SRrdumYnte6VKaJhwN
            -----END CERTIFICATE-----
            """;

    private static final String B =
            """
            -----BEGIN CERTIFICATE-----
            MIIBLjCB4aADAgECAhQKoza9zRl/ILsS2p7yn2YLImT2hjAFBgMrZXAwDDEKMAgG
            A1UEAwwBYjAgFw0yNjExMjcwMTM2MjVaGA8yMTI2MTEwMzAxMzYyNVowDDEKMAgG
            A1UEAwwBYjAqMAUGAytlcAMhAAC9aw9ojC54lFm6sfeNqdqpKKz8b5RUdk7XyTF2
            X8uso1MwUTAdBgNVHQ4EFgQUn9wWudUwdAMPkTl/QlIA6IxYCGIwHwYDVR0jBBgw
            FoAUn9wWudUwdAMPkTl/QlIA6IxYCGIwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
            QQD5vqtPaaan1s6fUfKz2na4q4o9Ex/W+s4gPj3LlzUtExfZGfZr2QqdMlK6TmS5
            vCTN38Qlnn5NL1YBeJIjE20J
            -----END CERTIFICATE-----
            """;

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }

    private static List<String> subjects(String text) {
        return Pem.certificates(bytes(text)).stream()
                .map(certificate -> certificate.getSubjectX500Principal().getName())
                .toList();
    }

    private static PrivateKey made(String algorithm, int size) throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance(algorithm);
        if (size > 0) {
            generator.initialize(size);
        }
        return generator.generateKeyPair().getPrivate();
    }

    @Test
    void certificatesAreReadInOrderWhateverStandsBetween() {
        assertEquals(List.of("CN=b", "CN=a"), subjects("# the chain\n" + B + "\r\nand\n" + A));
    }

    @Test
    void linesMayEndAsOnWindows() {
        assertEquals(List.of("CN=a"), subjects(A.replace("\n", "\r\n")));
    }

    @ParameterizedTest
    @CsvSource({"EC,256", "RSA,2048", "Ed25519,0", "Ed448,0", "RSASSA-PSS,2048"})
    void privateKeyIsReadFromPkcs8(String algorithm, int size) throws Exception {
        var key = made(algorithm, size);
        assertEquals(key, Pem.privateKey(bytes(A + Pem.text("PRIVATE KEY", key.getEncoded()))));
        assertEquals(key, Pem.privateKey(bytes(Pem.text("RSA PRIVATE KEY", key.getEncoded()))));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkAndUtf16AreRead(String charset) {
        assertEquals(
                Pem.certificates(bytes(A)),
                Pem.certificates(("\ufeff" + A).getBytes(Charset.forName(charset))));
    }

    @Test
    void commentInAnotherEncodingIsIgnored() {
        assertEquals(
                Pem.certificates(bytes(A)),
                Pem.certificates(("# Zo\u00eb\n" + A).getBytes(Charset.forName("ISO-8859-1"))));
    }

    /** As {@code openssl ecparam -genkey} writes it: the curve's name, then the key. */
    @ParameterizedTest
    @CsvSource({"EC PRIVATE KEY", "ECDSA PRIVATE KEY", "PRIVATE KEY"})
    void ecKeyIsReadFromSec1(String label) {
        String curve = "06082a8648ce3d030107";
        String secret = "11".repeat(32);
        var hex = HexFormat.of();
        String text =
                Pem.text("EC PARAMETERS", hex.parseHex(curve))
                        + Pem.text(label, hex.parseHex("30310201010420" + secret + "a00a" + curve));

        var key = (ECPrivateKey) Pem.privateKey(bytes(text));

        assertEquals(secret, key.getS().toString(16));
        assertEquals(256, key.getParams().getOrder().bitLength());
    }

    /** SubjectPublicKeyInfo of RSA has 24 bytes before PKCS #1. */
    @Test
    void rsaPublicKeyIsReadFromPkcs1() throws Exception {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        var key = generator.generateKeyPair().getPublic();
        byte[] pkcs1 = Arrays.copyOfRange(key.getEncoded(), 24, key.getEncoded().length);

        assertEquals(List.of(key), Pem.publicKeys(bytes(Pem.text("RSA PUBLIC KEY", pkcs1))));
    }

    /** PKCS #8 of RSA has 26 bytes before PKCS #1: lengths, version, algorithm. */
    @ParameterizedTest
    @CsvSource({"1024", "2048", "4096"})
    void rsaKeyIsReadFromPkcs1(int size) throws Exception {
        var key = made("RSA", size);
        byte[] whole = key.getEncoded();
        byte[] pkcs1 = Arrays.copyOfRange(whole, 26, whole.length);
        assertEquals(key, Pem.privateKey(bytes(Pem.text("RSA PRIVATE KEY", pkcs1))));
        assertEquals(key, Pem.privateKey(bytes(Pem.text("PRIVATE KEY", pkcs1))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|no private key in PEM",
                "hello|no private key in PEM",
                "-----BEGIN PRIVATE KEY-----AAAA-----END PRIVATE KEY-----"
                        + "|no readable private key of EC, RSA or EdDSA",
                "-----BEGIN PRIVATE KEY-----A-----END PRIVATE KEY-----"
                        + "|no readable private key of EC, RSA or EdDSA",
                "-----BEGIN EC PRIVATE KEY-----AAAA-----END EC PRIVATE KEY-----"
                        + "|no readable private key of EC, RSA or EdDSA",
                "-----BEGIN ENCRYPTED PRIVATE KEY-----AAAA-----END ENCRYPTED PRIVATE KEY-----"
                        + "|an encrypted private key; decrypt it with: openssl pkey",
                "-----BEGIN PRIVATE KEY-----AAAA|no private key in PEM",
            })
    void badKeyIsRefusedInWords(String text, String why) {
        var refused =
                assertThrows(IllegalArgumentException.class, () -> Pem.privateKey(bytes(text)));
        assertEquals(why, refused.getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|no certificate in PEM",
                "-----BEGIN PRIVATE KEY-----AAAA-----END PRIVATE KEY-----|no certificate in PEM",
                "-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE-----|no readable certificate",
                "-----BEGIN CERTIFICATE-----A-----END CERTIFICATE-----|no readable certificate",
                "-----BEGIN CERTIFICATE-----AAAA|no certificate in PEM",
            })
    void badCertificateIsRefusedInWords(String text, String why) {
        var refused =
                assertThrows(IllegalArgumentException.class, () -> Pem.certificates(bytes(text)));
        assertEquals(why, refused.getMessage());
    }

    @Test
    void keyWithEncryptionHeadersIsRejected() {
        String text =
                "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END EC PRIVATE KEY-----";

        var thrown =
                assertThrows(IllegalArgumentException.class, () -> Pem.privateKey(bytes(text)));

        assertEquals(
                "an encrypted private key; decrypt it with: openssl pkey", thrown.getMessage());
    }

    @Test
    void writtenTextIsOpenSsls() {
        assertEquals(A + B, Pem.text(Pem.certificates(bytes(A + B))));
    }

    @Test
    void errorNamesTheFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.key"), A);

        var thrown = assertThrows(IOException.class, () -> Pem.read(file, Pem::privateKey));

        assertEquals(file + " holds no private key in PEM", thrown.getMessage());
    }

    @Test
    void badOneAmongGoodOnesIsRefused() {
        var bad = Pem.text("CERTIFICATE", HexFormat.of().parseHex("3003020100"));
        assertThrows(IllegalArgumentException.class, () -> Pem.certificates(bytes(A + bad)));
    }

    @Test
    void deeplyNestedElementsAreRejected() {
        byte[] der = HexFormat.of().parseHex("3080".repeat(50_000));
        byte[] pem = bytes(Pem.text("CERTIFICATE", der));

        assertThrows(
                IllegalArgumentException.class,
                () -> Pem.publicKeys(bytes(Pem.text("PUBLIC KEY", der))));
        assertThrows(IllegalArgumentException.class, () -> Pem.certificates(pem));
    }
}
