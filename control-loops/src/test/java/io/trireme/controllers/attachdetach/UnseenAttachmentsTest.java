package io.trireme.controllers.attachdetach;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ApiClient;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Random;

final class UnseenAttachmentsTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);

    private void store(CsiVolumeId volume) {
        server.add(
                new VolumeAttachmentBuilder()
                        .withNewMetadata()
                        .withName(volume.attachmentName("n"))
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName("n")
                        .endSpec()
                        .build());
    }

    @Test
    void attachmentOfThisOrAnEarlierLeaderCountsUntilTheCacheHasIt() throws InterruptedException {
        var earlier = new CsiVolumeId("d.io", "earlier");
        var own = new CsiVolumeId("d.io", "own");
        var rejected = new CsiVolumeId("d.io", "rejected");
        store(earlier);
        try (server;
                var informers = new SharedInformers(client, new Random(1), new MetricRegistry())) {
            var unseen =
                    new UnseenAttachments(
                            client.resource(VolumeAttachment.class),
                            informers.informer(VolumeAttachment.class));
            assertTrue(unseen.existFor(earlier));
            unseen.creating(own, "n");
            store(own);
            unseen.creating(rejected, "n");
            assertTrue(unseen.existFor(own));
            assertFalse(unseen.existFor(rejected));

            informers.start();
            assertTrue(informers.awaitSynced(Duration.ofMinutes(1)));
            assertFalse(unseen.existFor(earlier));
            assertFalse(unseen.existFor(own));
        }
    }
}
