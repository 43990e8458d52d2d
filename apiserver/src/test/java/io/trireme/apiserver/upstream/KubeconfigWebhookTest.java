package io.trireme.apiserver.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.upstream.KubeconfigWebhook.Retries;
import io.trireme.apiserver.upstream.MockEndpoint.Response;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.SynchronousQueue;

class KubeconfigWebhookTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Retries THREE = new Retries(3, Duration.ofMillis(1));
    private static final byte[] BODY = "{}".getBytes(UTF_8);

    @TempDir Path directory;
    @AutoClose private final MockEndpoint mock = new MockEndpoint();

    KubeconfigWebhookTest() throws IOException {}

    private KubeconfigWebhook webhook(String user) throws IOException {
        return KubeconfigWebhook.read(mock.writeKubeconfig(directory, user));
    }

    private String failure(KubeconfigWebhook webhook, Duration timeout) {
        return assertThrows(WebhookException.class, () -> webhook.post(BODY, timeout, THREE))
                .getMessage();
    }

    @Test
    void presentsItsCertificateAndTheCurrentToken() throws Exception {
        var identity = mock.pki.client("CN=apiserver");
        writePem("client.crt", "CERTIFICATE", identity.certificate().getEncoded());
        writePem("client.key", "PRIVATE KEY", identity.key().getEncoded());
        Files.writeString(directory.resolve("token"), "first\n");
        var webhook =
                webhook(
                        "{client-certificate: client.crt, client-key: client.key, tokenFile: token}");
        Files.writeString(directory.resolve("token"), "\uFEFFsecond\r\n");

        assertEquals("{}", new String(webhook.post(BODY, TIMEOUT, Retries.NONE), UTF_8));
        assertEquals(
                List.of(new MockEndpoint.Call("/hook", "Bearer second", "CN=apiserver", "{}")),
                mock.calls);
    }

    private void writePem(String name, String type, byte[] der) throws IOException {
        String base64 = Base64.getMimeEncoder().encodeToString(der);
        Files.writeString(
                directory.resolve(name),
                "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(type, base64, type));
    }

    @ParameterizedTest
    @CsvSource({"503,3", "429,3", "403,1", "302,1"})
    void onlyTransientFailuresAreRetried(int status, int calls) throws IOException {
        mock.respondWith(_ -> new Response(status, "/elsewhere"));

        assertFalse(failure(webhook("{}"), TIMEOUT).isEmpty());
        assertEquals(calls, mock.calls.size());
    }

    @Test
    void responseIsBoundedInSizeAndTime() throws IOException {
        mock.respondWith(_ -> new Response(200, " ".repeat((1 << 20) + 1)));
        assertTrue(failure(webhook("{}"), TIMEOUT).endsWith("larger than 1048576 bytes"));

        mock.respondWith(_ -> new SynchronousQueue<Response>().take());
        assertEquals(
                "Post \"" + mock.url() + "/hook\": context deadline exceeded",
                failure(webhook("{}"), Duration.ofMillis(200)));
    }

    @Test
    void serverOfAnotherCaGetsNoRequest() throws IOException {
        Path file = mock.writeKubeconfig(directory, "{token: t}");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace(mock.pki.caBundle(), new TestPki("CN=other").caBundle()));

        assertTrue(failure(KubeconfigWebhook.read(file), TIMEOUT).contains("x509"));
        assertEquals(List.of(), mock.calls);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {exec: {command: x}}    | exec is not supported in a webhook's kubeconfig
                    {client-key-data: AAAA} | client-certificate and client-key must be set together
                    {tokenFile: /no/such}   | /no/such does not exist
                    """,
            quoteCharacter = '"')
    void unusableKubeconfigIsRejected(String user, String message) {
        assertEquals(message, assertThrows(IOException.class, () -> webhook(user)).getMessage());
    }
}
