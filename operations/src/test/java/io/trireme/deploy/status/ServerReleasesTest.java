package io.trireme.deploy.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ServerReleasesTest {
    @Test
    void serverThatIsDownKeepsItsLastReleaseOrHasAnUnknownOne() {
        var cluster = new TestView();
        cluster.server("s2").contact = ServerView.Contact.SILENT;
        cluster.server("s3").contact = ServerView.Contact.SILENT;
        cluster.server("s3").reported = false;

        assertEquals(
                new ServerReleases(List.of("s2"), List.of("s3")),
                ServerReleases.of(cluster.view()));
    }
}
