package io.trireme.node.kubelet.image;

import com.google.common.util.concurrent.Striped;

import io.trireme.client.ApiClient;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.http.PeerConnection;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;

import javax.net.ssl.HttpsURLConnection;

/** The client of other nodes' {@link ImageSender}s. Any thread may call it. */
public final class ImageFetcher implements PeerImages {
    static final int PARALLEL_MAX = 3;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration BUSY_PAUSE = Duration.ofSeconds(1);
    private static final Duration BUSY_TIMEOUT = Duration.ofMinutes(2);
    private static final int LOCK_STRIPES = 1024;

    private static final class BusyException extends IOException {
        private static final long serialVersionUID = 1L;

        BusyException() {
            super("it is busy with other transfers");
        }
    }

    private final ApiClient client;
    private final ContainerRuntime runtime;
    private final Ctr ctr;
    private final PeerConnection.Tls tls;
    private final Semaphore slots = new Semaphore(PARALLEL_MAX, true);
    private final Striped<Lock> byImage = Striped.lazyWeakLock(LOCK_STRIPES);

    public ImageFetcher(ApiClient client, ContainerRuntime runtime, PeerConnection.Tls tls) {
        this.client = client;
        this.runtime = runtime;
        this.ctr = new Ctr(runtime);
        this.tls = tls;
    }

    @Override
    public PulledImage fetch(ImageSources.Query query) throws IOException, InterruptedException {
        var image = ImageReference.parse(query.image()).orElseThrow();
        // The replicas that land here together share one transfer.
        Lock lock = byImage.get(image.canonical());
        lock.lockInterruptibly();
        try {
            Optional<Cri.Image> present = runtime.findImage(query.image());
            slots.acquire();
            try {
                // The node may have the image for another tenant, so the decision is still needed.
                ImageSources sources = ImageSources.fetch(client, query);
                return present.filter(one ->
                                ImageGrants.isNamed(one, sources.digest())
                                        || ImageGrants.isNamed(
                                                one,
                                                image.withDigest(sources.digest()).canonical()))
                                .isPresent()
                        ? new PulledImage(
                                present.get(), Optional.of(sources.peers().getFirst().name()))
                        : fetchFromAny(query, image, sources);
            } finally {
                slots.release();
            }
        } finally {
            lock.unlock();
        }
    }

    private PulledImage fetchFromAny(
            ImageSources.Query query, ImageReference image, ImageSources sources)
            throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        var peers = new ArrayList<>(sources.peers());
        var patience = Deadline.in(BUSY_TIMEOUT);
        while (!peers.isEmpty()) {
            ImageSources.Peer peer = peers.removeFirst();
            try {
                transfer(peer, query, image, sources.digest());
                return new PulledImage(ctr.awaitListed(query.image()), Optional.of(peer.name()));
            } catch (IOException e) {
                if (e instanceof BusyException && !patience.passed()) {
                    peers.addLast(peer);
                    patience.sleep(BUSY_PAUSE.dividedBy(peers.size()));
                } else {
                    failures.add("node " + peer.name() + ": " + e.getMessage());
                }
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    private void transfer(
            ImageSources.Peer peer, ImageSources.Query query, ImageReference image, String digest)
            throws IOException, InterruptedException {
        HttpsURLConnection connection =
                new PeerConnection(tls, peer.name(), peer.address(), peer.port())
                        .open("/images/" + digest + "?" + query.encoded(), READ_TIMEOUT);
        int status = connection.getResponseCode();
        if (status != 200) {
            String failure = PeerConnection.readFailure(connection);
            throw status == 429 ? new BusyException() : new IOException(failure);
        }
        String provisional = ImageStream.provisionalName(image);
        var names = new ArrayList<String>();
        try (InputStream body = connection.getInputStream()) {
            ctr.importArchive(
                    archive -> names.addAll(ImageStream.receive(body, image, digest, archive)));
        }
        // A transfer that ends before this line leaves an unused image for garbage collection.
        for (String name : names) {
            ctr.tag(provisional, name);
        }
        ctr.untag(provisional);
    }
}
