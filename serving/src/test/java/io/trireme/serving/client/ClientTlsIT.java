package io.trireme.serving.client;

import static io.trireme.serving.client.OpenSslPeer.KUBEBUILDER;
import static io.trireme.serving.client.ServerVerifier.UNKNOWN_AUTHORITY;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.pem.PeerCertificates;
import io.trireme.common.pem.Pem;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import javax.net.ssl.SSLHandshakeException;

/** Handshakes with OpenSSL's server. Go's client, in kubectl, must reach the same verdicts. */
final class ClientTlsIT {
    private static final String HOST = "hook.ns.svc";
    private static final String ACCEPTED = "HTTP/1.0 200 ok";
    private static final String EXPIRED = "certificate has expired";
    private static final String WRONG_USAGE = "certificate specifies an incompatible key usage";
    private static final String CA = "-subj / -addext basicConstraints=critical,CA:TRUE";
    private static final String LEAF = "-subj / -addext subjectAltName=DNS:" + HOST;
    private static final String BY_CA = " -CA ca.crt -CAkey ca.key ";

    @TempDir private Path directory;
    private OpenSslPeer openssl;

    @BeforeEach
    void open() {
        openssl = new OpenSslPeer(directory);
    }

    @AfterEach
    void close() {
        openssl.close();
    }

    @ParameterizedTest
    @CsvSource({
        "-newkey rsa:2048, -tls1_3",
        "-newkey rsa:2048 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:32, -tls1_2",
        "-newkey ec -pkeyopt ec_paramgen_curve:P-384, -tls1_2",
        "-newkey ec -pkeyopt ec_paramgen_curve:P-521, -tls1_3",
        "-newkey ed25519, -tls1_3"
    })
    void emptyNamesAreAcceptedWithEachKindOfKey(String key, String protocol) throws Exception {
        var self = openssl.issue("self", KUBEBUILDER + " " + key);
        var ca = openssl.issue("ca", CA + " " + key);
        openssl.issue("leaf", LEAF + BY_CA + key);

        assertVerdict(ACCEPTED, self, openssl.serve("self", protocol), HOST);
        assertVerdict(ACCEPTED, ca, openssl.serve("leaf", protocol + " -cert_chain ca.crt"), HOST);
    }

    @ParameterizedTest
    @CsvSource({
        "DNS:my_hook.ns.svc, my_hook.ns.svc, true",
        "DNS:hook.ns.svc, HOOK.ns.svc., true",
        "DNS:hook.ns.svc., hook.ns.svc., true",
        "DNS:*.my_ns.svc, hook.my_ns.svc, true",
        "IP:::1, ::1, true",
        "DNS:hook.ns.svc, other.ns.svc, false",
        "DNS:*.svc, hook.ns.svc, false",
        "DNS:*.ns.svc, ns.svc, false",
        "DNS:h*.ns.svc, hook.ns.svc, false",
        "DNS:127.0.0.1, 127.0.0.1, false",
        "IP:127.0.0.2, 127.0.0.1, false"
    })
    void nameMustMatch(String name, String host, boolean matches) throws Exception {
        var leaf = openssl.issue("leaf", "-subj / -addext subjectAltName=critical," + name);

        assertVerdict(matches ? ACCEPTED : " " + host, leaf, openssl.serve("leaf", ""), host);
    }

    @Test
    void commonNameCountsOnlyWithoutDnsNames() throws Exception {
        var bare = openssl.issue("bare", "-subj /O=x/CN=" + HOST);
        var both = openssl.issue("both", "-subj /CN=" + HOST + " -addext subjectAltName=DNS:a");

        assertContains(ACCEPTED, get(trusting(bare), openssl.serve("bare", ""), HOST));
        assertVerdict("is valid for a, not " + HOST, both, openssl.serve("both", ""), HOST);
    }

    @Test
    void serverNameIsSentWithUnderscoreAndWithoutTrailingDot() throws Exception {
        openssl.issue("default", KUBEBUILDER);
        var leaf = openssl.issue("leaf", "-subj / -addext subjectAltName=DNS:a_b.test");
        int port = openssl.serve("default", "-servername a_b.test -cert2 leaf.crt -key2 leaf.key");

        assertVerdict(ACCEPTED, leaf, port, "a_b.test.");
    }

    @Test
    void resumedSessionIsCheckedForItsName() throws Exception {
        var tls = trusting(openssl.issue("leaf", KUBEBUILDER));
        int port = openssl.serve("leaf", "");

        assertContains("New, TLSv1.3", get(tls, port, "node", HOST));
        assertContains("Reused, TLSv1.3", get(tls, port, "node", HOST));
        assertEquals(
                "certificate is valid for hook.ns.svc, not other", get(tls, port, "node", "other"));
    }

    @Test
    void resumedSessionEndsWithItsCertificate() throws Exception {
        var roots = PeerCertificates.bundle(Files.readAllBytes(openssl.issue("leaf", KUBEBUILDER)));
        var now = new AtomicReference<>(Instant.now());
        var tls = ClientTls.verifying(new ServerVerifier(roots, now::get));
        int port = openssl.serve("leaf", "");
        assertContains("New, TLSv1.3", get(tls, port, HOST));
        assertContains("Reused, TLSv1.3", get(tls, port, HOST));

        now.set(Instant.MAX);

        assertContains(EXPIRED, get(tls, port, HOST));
    }

    @Test
    void otherSelfSignedCertificateIsRefused() throws Exception {
        var other = openssl.issue("other", KUBEBUILDER);
        openssl.issue("leaf", KUBEBUILDER);

        assertVerdict(UNKNOWN_AUTHORITY, other, openssl.serve("leaf", ""), HOST);
    }

    /**
     * The two CAs have the same name and key identifier, so only the signature tells them apart.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "-cert_chain ca.crt"})
    void otherCaIsRefused(String chain) throws Exception {
        var other = openssl.issue("other", CA + " -addext subjectKeyIdentifier=01");
        openssl.issue("ca", CA + " -addext subjectKeyIdentifier=01");
        openssl.issue("leaf", LEAF + BY_CA);

        assertVerdict(UNKNOWN_AUTHORITY, other, openssl.serve("leaf", chain), HOST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/CN=hook"})
    void expiredCertificateIsRefusedEvenIfItIsInTheBundle(String subject) throws Exception {
        var leaf = openssl.issue("leaf", KUBEBUILDER + " -subj " + subject);
        openssl.run("x509 -in leaf.crt -key leaf.key -days -1 -out leaf.crt");

        assertVerdict(EXPIRED, leaf, openssl.serve("leaf", ""), HOST);
    }

    @Test
    void certificateFromTheFutureIsRefused() throws Exception {
        var roots = PeerCertificates.bundle(Files.readAllBytes(openssl.issue("leaf", KUBEBUILDER)));
        var tls =
                ClientTls.verifying(new ServerVerifier(roots, InstantSource.fixed(Instant.EPOCH)));

        assertContains("1970-01-01T00:00:00Z is before", get(tls, openssl.serve("leaf", ""), HOST));
    }

    @Test
    void expiredCaIsRefusedAndBadEntriesDoNotSpoilABundle() throws Exception {
        var ca = openssl.issue("ca", CA);
        openssl.issue("leaf", LEAF + BY_CA);
        openssl.run("x509 -in ca.crt -key ca.key -days -1 -out bundle.crt");
        var bundle = directory.resolve("bundle.crt");
        int port = openssl.serve("leaf", "");
        assertVerdict(EXPIRED, bundle, port, HOST);

        String garbage = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        Files.writeString(bundle, Files.readString(bundle) + garbage + Files.readString(ca));

        assertVerdict(ACCEPTED, bundle, port, HOST);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "keyUsage=critical,keyEncipherment|" + ACCEPTED,
                "extendedKeyUsage=critical,serverAuth|" + ACCEPTED,
                "basicConstraints=critical,CA:TRUE|" + ACCEPTED,
                "nsCertType=client|" + ACCEPTED,
                "extendedKeyUsage=clientAuth|" + WRONG_USAGE,
                "1.2.3.4=critical,DER:0500|unhandled critical extension"
            })
    void extensionsOfTheLeafAreChecked(String extension, String verdict) throws Exception {
        var ca = openssl.issue("ca", CA + " -subj /CN=ca");
        var leaf = openssl.issue("leaf", LEAF + BY_CA + "-newkey ed25519 -addext " + extension);
        int port = openssl.serve("leaf", "");

        assertVerdict(verdict, ca, port, HOST);
        assertVerdict(verdict, leaf, port, HOST);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "TRUE|keyUsage=keyCertSign|true",
                "TRUE|nameConstraints=critical,permitted;DNS:.svc|true",
                "FALSE|keyUsage=keyCertSign|false",
                "TRUE|keyUsage=digitalSignature|false",
                "TRUE|extendedKeyUsage=clientAuth|false",
                "TRUE|nameConstraints=critical,permitted;DNS:example.test|false"
            })
    void issuerIsCheckedAsRootAndAsIntermediate(String isCa, String extension, boolean valid)
            throws Exception {
        var ca = openssl.issue("ca", CA + " -subj /CN=ca");
        var issuer =
                openssl.issue("issuer", CA.replace("TRUE", isCa) + BY_CA + "-addext " + extension);
        openssl.issue("leaf", LEAF + " -CA issuer.crt -CAkey issuer.key");
        int port = openssl.serve("leaf", "-cert_chain issuer.crt");

        assertVerdict(valid ? ACCEPTED : "certificate", ca, port, HOST);
        assertVerdict(valid ? ACCEPTED : "certificate", issuer, port, HOST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-md5", "-sha1"})
    void weakSignatureIsRefused(String digest) throws Exception {
        var ca = openssl.issue("ca", CA + " -newkey rsa:2048");
        var leaf = openssl.issue("leaf", LEAF + BY_CA + digest);
        var verifier =
                new ServerVerifier(
                        PeerCertificates.bundle(Files.readAllBytes(ca)), InstantSource.system());
        var chain = PeerCertificates.bundle(Files.readAllBytes(leaf));

        // OpenSSL's server does not send a signature that the client has not offered.
        var refused = assertThrows(CertificateException.class, () -> verifier.verifyChain(chain));

        assertContains(UNKNOWN_AUTHORITY, refused.getMessage());
    }

    @Test
    void pathLengthOfTheRootIsChecked() throws Exception {
        var ca = openssl.issue("ca", CA + ",pathlen:0");
        openssl.issue("issuer", CA + BY_CA + "-subj /CN=issuer");
        openssl.issue("leaf", LEAF + " -CA issuer.crt -CAkey issuer.key");

        assertVerdict(
                "too many intermediates",
                ca,
                openssl.serve("leaf", "-cert_chain issuer.crt"),
                HOST);
    }

    @Test
    void parsingStaysStrictOutsideHandshakes() throws Exception {
        byte[] pem = Files.readAllBytes(openssl.issue("leaf", KUBEBUILDER));

        assertContains(ACCEPTED, get(ClientTls.insecure(), openssl.serve("leaf", ""), "any"));
        assertThrows(IllegalArgumentException.class, () -> Pem.certificates(pem));
    }

    private void assertVerdict(String verdict, Path bundle, int port, String host)
            throws Exception {
        String ours = get(trusting(bundle), port, host);
        assertContains(verdict, ours);
        assertEquals(verdict.equals(ACCEPTED), ours.startsWith(ACCEPTED), ours);

        var kubectl =
                new ProcessBuilder(
                        "kubectl",
                        "--kubeconfig=/dev/null",
                        "--cache-dir=" + directory,
                        "--token=none",
                        "--server=https://127.0.0.1:" + port,
                        "--tls-server-name=" + host,
                        "--certificate-authority=" + bundle,
                        "get",
                        "--raw=/");
        var go = kubectl.redirectErrorStream(true).start();
        String output = new String(go.getInputStream().readAllBytes(), UTF_8);
        assertEquals(verdict.equals(ACCEPTED), go.waitFor() == 0, "kubectl: " + output);
    }

    private static ClientTls trusting(Path bundle) throws IOException {
        var roots = PeerCertificates.requireBundle(Files.readAllBytes(bundle));
        return ClientTls.verifying(new ServerVerifier(roots, InstantSource.system()));
    }

    /** Returns the response, or the reason for which verification failed. */
    private static String get(ClientTls tls, int port, String... names) throws IOException {
        try (var plain = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
                var socket = tls.handshake(plain, List.of(names))) {
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (SSLHandshakeException e) {
            if (e.getCause() instanceof CertificateException refusal) {
                return refusal.getMessage();
            }
            throw e;
        }
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
