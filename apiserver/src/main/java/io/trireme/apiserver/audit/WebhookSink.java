package io.trireme.apiserver.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.upstream.KubeconfigWebhook;
import io.trireme.apiserver.upstream.WebhookException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Posts each batch to a webhook as an EventList. */
record WebhookSink(KubeconfigWebhook webhook, Duration initialBackoff) implements AuditSink {
    private static final int ATTEMPTS = 5;
    private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(5);
    private static final String HEAD =
            "{\"kind\":\"EventList\",\"apiVersion\":\"audit.k8s.io/v1\",\"metadata\":{},\"items\":[";

    @Override
    public void write(List<byte[]> events) throws IOException, InterruptedException {
        var list = new ByteArrayOutputStream();
        list.writeBytes(HEAD.getBytes(UTF_8));
        for (int i = 0; i < events.size(); i++) {
            if (i > 0) {
                list.write(',');
            }
            list.writeBytes(events.get(i));
        }
        list.writeBytes("]}".getBytes(UTF_8));
        try {
            var retries = new KubeconfigWebhook.Retries(ATTEMPTS, initialBackoff);
            var _ = webhook.post(list.toByteArray(), BATCH_TIMEOUT, retries);
        } catch (WebhookException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
