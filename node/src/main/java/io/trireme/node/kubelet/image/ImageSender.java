package io.trireme.node.kubelet.image;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.client.ApiClient;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.task.Quota;
import io.trireme.serving.TextReply;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * {@code GET /images/DIGEST?namespace=&pod=&image=} of the kubelet's server: an {@link ImageStream}
 * for the node of that pod. The control plane decides on each request.
 */
public final class ImageSender {
    private static final Logger log = LoggerFactory.getLogger(ImageSender.class);
    private static final String PATH = "/images/";
    private static final int PARALLEL_MAX = 8;
    private static final int CHUNK_BYTES = 64 * 1024;

    /** The destination of the response. A transfer is over when this returns. */
    @FunctionalInterface
    public interface Responder {
        void send(ApiReply reply) throws IOException, InterruptedException;
    }

    private final ApiClient client;
    private final ContainerRuntime runtime;
    private final Ctr ctr;
    private final ImageStream.Store store = new ContentStore();
    private final Quota<String> transfers = new Quota<>(PARALLEL_MAX, ImageFetcher.PARALLEL_MAX);

    public ImageSender(ApiClient client, ContainerRuntime runtime) {
        this.client = client;
        this.runtime = runtime;
        this.ctr = new Ctr(runtime);
    }

    /**
     * @param node the caller, as its client certificate names it
     */
    public void handle(ApiRequest request, String node, Responder responder)
            throws IOException, InterruptedException {
        if (!transfers.tryAcquire(node, 1)) {
            responder.send(TextReply.of(429, "too many image transfers"));
            return;
        }
        try {
            responder.send(reply(request, node));
        } finally {
            transfers.release(node, 1);
        }
    }

    private ApiReply reply(ApiRequest request, String node) throws InterruptedException {
        var query =
                new ImageSources.Query(
                        request.query().text("namespace"),
                        request.query().text("pod"),
                        request.query().text("image"));
        ImageSources allowed;
        try {
            allowed = ImageSources.fetch(client, query);
        } catch (IOException e) {
            log.atInfo()
                    .addKeyValue("node", node)
                    .addKeyValue("reason", e.getMessage())
                    .log("image request denied");
            return denied();
        }
        if (!allowed.node().equals(node) || !request.path().equals(PATH + allowed.digest())) {
            return denied();
        }
        try {
            var stream = ImageStream.of(store, requireRoot(allowed.digest()));
            log.atInfo()
                    .addKeyValue("node", node)
                    .addKeyValue("pod", query.namespace() + "/" + query.pod())
                    .addKeyValue("digest", allowed.digest())
                    .log("sending an image");
            return new ApiReply.Streaming(
                    200,
                    HttpHeaders.of("Content-Type", "application/octet-stream"),
                    sink -> send(stream, sink));
        } catch (IOException | RuntimeException e) {
            return TextReply.of(500, "cannot read the image: " + e.getMessage());
        }
    }

    /** The reason would tell the caller about the pods of other nodes. */
    private static ApiReply denied() {
        return TextReply.of(403, "the control plane has not allowed this transfer");
    }

    private String requireRoot(String digest) throws IOException, InterruptedException {
        for (Cri.Image image : runtime.images()) {
            if (image.getId().equals(digest)) {
                return ctr.requireTarget(digest);
            }
            if (image.getRepoDigestsList().stream().anyMatch(name -> name.endsWith("@" + digest))) {
                return digest;
            }
        }
        throw new IOException("containerd has no image " + digest);
    }

    private void send(ImageStream stream, BodySink sink) throws IOException, InterruptedException {
        var body =
                new OutputStream() {
                    @Override
                    public void write(int value) throws IOException {
                        sink.write(new byte[] {(byte) value});
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        sink.write(Arrays.copyOfRange(bytes, offset, offset + length));
                        sink.flush();
                    }
                };
        var out = new BufferedOutputStream(body, CHUNK_BYTES);
        try {
            stream.send(store, out);
            out.flush();
        } catch (Ctr.FailedException e) {
            // The response has begun, so the receiver sees only that it is cut short.
            log.atWarn().addKeyValue("reason", e.getMessage()).log("cannot read an image's layer");
            throw e;
        }
    }

    private final class ContentStore implements ImageStream.Store {
        @Override
        public byte[] readDocument(String digest) throws IOException, InterruptedException {
            var document = new ByteArrayOutputStream();
            ctr.readBlob(digest, in -> document.write(in.readNBytes(Manifests.BYTES_MAX)));
            return document.toByteArray();
        }

        @Override
        public void copy(String digest, OutputStream out) throws IOException, InterruptedException {
            ctr.readBlob(digest, in -> in.transferTo(out));
        }
    }
}
