package io.trireme.chaostests.overload;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** A webhook on a loopback port that accepts connections and never sends a byte. */
public final class SilentWebhook implements AutoCloseable {
    private static final int BACKLOG = 1024;

    private final ServerSocket listener;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("webhook-", 0).factory());

    private SilentWebhook(ServerSocket listener) {
        this.listener = listener;
    }

    public static SilentWebhook open() throws IOException {
        var loopback = InetAddress.ofLiteral("127.0.0.1");
        var webhook = new SilentWebhook(new ServerSocket(0, BACKLOG, loopback));
        webhook.threads.execute(webhook::accept);
        return webhook;
    }

    /** Makes each create of a ConfigMap in one namespace fail with 500 after ten seconds. */
    public void blockConfigMaps(ApiCaller admin, String namespace)
            throws IOException, InterruptedException {
        register(
                admin,
                "validating",
                "block-" + namespace,
                """
                "timeoutSeconds":10,"failurePolicy":"Fail",
                "namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"%s"}},
                "rules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],
                          "resources":["configmaps"]}]\
                """
                        .formatted(namespace));
    }

    /**
     * Delays every write of a Lease or pod, and then lets it pass.
     *
     * @param phase {@code mutating} or {@code validating}
     */
    public void delayLeasesAndPods(ApiCaller admin, String phase, Duration timeout)
            throws IOException, InterruptedException {
        register(
                admin,
                phase,
                "delay",
                """
                "timeoutSeconds":%d,"failurePolicy":"Ignore",
                "rules":[{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],
                          "resources":["leases","pods"]}]\
                """
                        .formatted(timeout.toSeconds()));
    }

    private void register(ApiCaller admin, String phase, String name, String fields)
            throws IOException, InterruptedException {
        admin.create(
                "/apis/admissionregistration.k8s.io/v1/" + phase + "webhookconfigurations",
                """
                {"metadata":{"name":"%s"},"webhooks":[{"name":"silent.example.test",
                 "clientConfig":{"url":"https://127.0.0.1:%d/review"},
                 "sideEffects":"None","admissionReviewVersions":["v1"],%s}]}\
                """
                        .formatted(name, listener.getLocalPort(), fields));
    }

    private void accept() {
        try {
            while (true) {
                var connection = listener.accept();
                threads.execute(() -> drain(connection));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        } catch (RejectedExecutionException _) {
            // The webhook was closed while a connection arrived.
        }
    }

    private static void drain(Socket connection) {
        try (connection) {
            connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A caller that gives up may reset its connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
        threads.close();
    }
}
