package io.trireme.chaos.life.steps;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.chaos.application.FencedWriter;
import io.trireme.chaos.application.WriterVolume;
import io.trireme.chaos.history.VolumeRecords;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Invariant;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.targets.LocalTarget;
import io.trireme.client.ApiClient;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A pod that syncs records to a local volume through the whole life, and the records that the
 * volume must hold. A step's run may only read its claim; all else happens on the round's thread.
 */
final class VolumeWriter {
    private static final String NAMESPACE = "volumes";

    /** The arguments that name the claim in a command. */
    static final String CLAIM = "data --namespace=" + NAMESPACE;

    static final Invariant INVARIANT =
            new Invariant(
                    "volumes",
                    "A volume holds every synced record, except those after a restored copy",
                    seen -> seen.all(WrongContent.class).map(WrongContent::finding));

    /** A second's worth, which shows that no other pod writes meanwhile. */
    private static final int FRESH_RECORDS = 10;

    private final Site site;
    private final Set<String> seen = new HashSet<>();
    private final List<String> required = new ArrayList<>();
    private final Set<String> forbidden = new HashSet<>();

    /** Whether a step will return the volume to a copy, and so lose the present records. */
    private boolean goingBack;

    private record WrongContent(String finding) implements Observation {}

    VolumeWriter(Site site) {
        this.site = site;
    }

    /** The nodes that may have the volume. The first one runs the ledger. */
    List<String> nodes() {
        return site.cluster().agents().keySet().stream().skip(1).toList();
    }

    void deploy() throws IOException, InterruptedException {
        site.api().createNamespace(NAMESPACE);
        String first = site.cluster().agents().keySet().iterator().next();
        Retries.require(() -> writer().createLedger(first));
        Retries.require(
                () -> Retries.expect(writer().isLedgerReady(), "the ledger's pod is not ready"));
        ApiClient client = site.api().balancer();
        var volume = new WriterVolume(() -> client, NAMESPACE, "local");
        writer().createWriter(nodes(), Duration.ofSeconds(2), Optional.of(volume));
        awaitWrites();
    }

    /** The claim as {@code trireme volume list} has it, once it has its data and no task. */
    JsonNode awaitClaim(StepContext context) throws IOException, InterruptedException {
        var claim = new AtomicReference<JsonNode>();
        Retries.require(() -> {
            JsonNode listing = readListing();
            followAdvice(listing, context);
            claim.set(listing.at("/items/0"));
            Retries.expect(
                    claim.get().path("data").asString("").equals("PRESENT")
                            && Set.of("DONE", "FAILED")
                                    .contains(claim.get().at("/task/phase").asString("DONE")),
                    "the volume is not in order: " + listing);
        });
        return claim.get();
    }

    /** A cluster that has gone back to before a move names the node that has the data. */
    private void followAdvice(JsonNode listing, StepContext context)
            throws IOException, InterruptedException {
        for (JsonNode problem : listing.path("problems")) {
            String command = problem.path("command").asString("");
            if (command.startsWith("trireme volume move ") && Site.mayLoseWrites(context)) {
                site.terminal(context).require(command.substring("trireme ".length()) + " --yes");
            }
        }
    }

    JsonNode readListing() throws IOException, InterruptedException {
        return site.api().get("/trireme/v1/volumes");
    }

    /**
     * Takes a copy, which must have all earlier records, and returns its id. Later records may be
     * lost until {@link #wentBack}, and one of them must be.
     */
    String copyToGoBackTo(StepContext context) throws IOException, InterruptedException {
        awaitWrites();
        goingBack = true;
        Retries.require(() -> site.terminal(context).require("volume backup " + CLAIM));
        JsonNode copies = awaitClaim(context).path("copies");
        Retries.expect(!copies.isEmpty(), "the claim has no copy after a backup");
        forbidden.add(awaitWrites());
        return copies.get(copies.size() - 1).required("snapshot").asString();
    }

    void wentBack() throws IOException, InterruptedException {
        awaitWrites();
        goingBack = false;
    }

    /** Replaces the pod, whose successor logs what the volume holds, and judges that. */
    void check(StepContext context) throws IOException, InterruptedException {
        awaitClaim(context);
        awaitWrites();
        if (goingBack) {
            return;
        }
        var stored = new ArrayList<String>();
        // The log of a long life's pod may be rotated before it is read.
        Retries.require(() -> {
            String before = podUid();
            writer().deletePod();
            Retries.require(
                    Duration.ofMinutes(1),
                    () -> {
                        Retries.expect(
                                !podUid().equals(before), "the volume's pod is not replaced");
                        stored.addAll(
                                writer().findStoredRecords()
                                        .orElseThrow(
                                                () -> new IOException("the pod lists no records")));
                    });
        });
        var findings = new ArrayList<>(new VolumeRecords(required, stored).findings());
        stored.stream()
                .filter(forbidden::contains)
                .forEach(one -> findings.add("a restore has kept the later record " + one));
        findings.forEach(finding -> context.observe(new WrongContent(finding)));
        context.log("the volume holds " + stored.size() + " records");
    }

    /** Waits until the present pod alone writes, and returns a record that it made meanwhile. */
    private String awaitWrites() throws IOException, InterruptedException {
        Retries.require(this::readNewRecords);
        var fresh = new ArrayList<String>();
        Retries.require(() -> {
            fresh.addAll(readNewRecords());
            String pod = podUid();
            Retries.expect(
                    fresh.reversed().stream()
                                    .takeWhile(one -> VolumeRecords.writer(one).equals(pod))
                                    .count()
                            >= FRESH_RECORDS,
                    "the volume's pod does not write");
        });
        return fresh.getLast();
    }

    private List<String> readNewRecords() throws IOException, InterruptedException {
        var fresh = new ArrayList<String>();
        for (String one : writer().readLedger()) {
            if (seen.add(one)) {
                fresh.add(one);
            }
        }
        if (!goingBack) {
            required.addAll(fresh);
        }
        return fresh;
    }

    private String podUid() throws IOException, InterruptedException {
        Pod pod = writer().findPod().orElseThrow(() -> new IOException("the volume has no pod"));
        return pod.getMetadata().getUid();
    }

    private FencedWriter writer() throws IOException {
        ApiClient client = site.api().balancer();
        return new FencedWriter(() -> client, NAMESPACE, LocalTarget.BUSYBOX);
    }
}
