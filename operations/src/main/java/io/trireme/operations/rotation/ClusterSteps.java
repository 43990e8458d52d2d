package io.trireme.operations.rotation;

import io.trireme.common.pem.Pem;
import io.trireme.config.pki.OffSiteKeyUpload;
import io.trireme.config.wait.Wait;
import io.trireme.operations.Attempt;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.certificates.LoadedKeys;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The actions that the Raft leader runs for the whole cluster. */
record ClusterSteps(CaRotation.Parts parts, RotationStore store) {
    private static final Duration POLL = Duration.ofMillis(500);

    /** An agent that can follow has said so by then. */
    private static final Duration NOTICE_LIMIT = Duration.ofSeconds(30);

    /** After this, the rotation goes on without a node, which the report then names. */
    private static final Duration RENEWAL_LIMIT = Duration.ofMinutes(3);

    private static final Duration ARCHIVE_LIMIT = Duration.ofSeconds(30);
    private static final int NAMED_MAX = 5;

    /** Whether a rotation with these parameters waits for the off-site archive. */
    boolean archivesFirst(Map<String, String> parameters) {
        return parts.hasOffSite().getAsBoolean()
                && !parameters.containsKey(OffSiteKeyUpload.ALLOW_UNARCHIVED);
    }

    void archive() throws TaskFailedException, InterruptedException {
        Optional<String> failure = parts.archive().sealKeys(ARCHIVE_LIMIT);
        if (failure.isPresent()) {
            throw new TaskFailedException(OffSiteKeyUpload.rejection(failure.get()));
        }
    }

    /** A new recovery key needs a full backup, so this is repeated until the task's timeout. */
    void awaitArchive() throws IOException, InterruptedException {
        Optional<String> failure = parts.archive().sealKeys(ARCHIVE_LIMIT);
        if (failure.isPresent()) {
            throw new IOException(
                    "all servers have the new key, but it opens nothing off site yet: %s; `trireme operation abort --force` stops waiting"
                            .formatted(failure.get()));
        }
    }

    void publish(Attempt attempt) throws IOException, InterruptedException {
        objects(attempt)
                .publish(keys().bundle().pem(), Pem.readText(parts.config().frontProxyCa()));
    }

    void awaitNodes(Attempt attempt) throws IOException, InterruptedException {
        Wait wait = Wait.upTo(RENEWAL_LIMIT).every(POLL);
        String digest = keys().trust(true).digest();
        do {
            boolean justBegun = wait.elapsed().compareTo(NOTICE_LIMIT) < 0;
            List<String> awaited =
                    new Followers(parts.objects())
                            .behind(digest).stream()
                                    .filter(node -> justBegun || !node.trust().isEmpty())
                                    .map(Followers.NodeState::name)
                                    .toList();
            if (awaited.isEmpty()) {
                return;
            }
            attempt.report(
                    "waiting for "
                            + (awaited.size() > NAMED_MAX
                                    ? awaited.size() + " nodes"
                                    : String.join(", ", awaited)));
        } while (wait.pause());
    }

    void beginCounting(Attempt attempt) throws IOException {
        requireSameServers(attempt);
        Instant since =
                parts.clock()
                        .instant()
                        .plus(RotationReport.RECORDING_DELAY)
                        .truncatedTo(ChronoUnit.SECONDS);
        store.putPending(new RotationStore.Pending(keys().bundle().signerPem(), since));
    }

    /** A join token of before the rotation has the old CA's hash, and may have leaked with it. */
    void replaceTokens(Attempt attempt, Optional<RotationStore.Pending> pending)
            throws IOException, InterruptedException {
        PublishedKeys objects = objects(attempt);
        objects.reissueAccountTokens(keys().trust(true).tokenKeyId());
        if (pending.isPresent()) {
            objects.revokeJoinTokens(pending.get().since().minus(RotationReport.RECORDING_DELAY));
        }
    }

    /** A server that was added by hand has not been through the steps. */
    private void requireSameServers(Attempt attempt) throws TaskFailedException {
        var planned = List.of(attempt.argument(RotationPlans.SERVERS).split(",", -1));
        for (String server : store.servers()) {
            if (!planned.contains(server)) {
                throw new TaskFailedException(server + " has joined meanwhile; start again");
            }
        }
    }

    private PublishedKeys objects(Attempt attempt) {
        return new PublishedKeys(parts.admin().get().withFence(attempt.fence()), parts.objects());
    }

    private LoadedKeys keys() {
        return parts.certificates().keys();
    }
}
