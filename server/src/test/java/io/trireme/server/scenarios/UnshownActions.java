package io.trireme.server.scenarios;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** What was done during a recording and stands there as a note only. */
final class UnshownActions {
    private static final Pattern LABEL =
            Pattern.compile("metadata\\.labels[.\\[]([^\\] ]+)]? = \"(.*)\"");

    private static final String REQUESTED = "in the request: ";
    private static final String RESTARTED = "restartCount of one pod is set to 3";

    private final RecordedScenario scenario;
    private final ScenarioCluster cluster;
    private final Names names;

    UnshownActions(RecordedScenario scenario, ScenarioCluster cluster, Names names) {
        this.scenario = scenario;
        this.cluster = cluster;
        this.names = names;
    }

    /** Nodes come without a request: the program that played kubelet made them. */
    static boolean isNewNode(Recorded step) {
        return step instanceof Recorded.Change change
                && change.type().equals("ADDED")
                && change.kind().equals("Node");
    }

    /** Makes a node with the recorded labels and taint. */
    void register(Recorded.Change node) throws InterruptedException {
        var labels = new TreeMap<String, String>();
        boolean tainted = false;
        for (String field : node.fields()) {
            var label = LABEL.matcher(field);
            if (label.matches()) {
                labels.put(label.group(1), label.group(2));
            }
            tainted |= field.startsWith("spec.taints[test/only:");
        }
        cluster.register(node.name(), labels, tainted ? List.of(ScenarioCluster.ONLY) : List.of());
    }

    /** Does what a note says, if it says that something was done. */
    void act(Recorded.Note note) throws IOException, InterruptedException {
        String text = note.text();
        if (text.startsWith("ConfigMap/far exists")) {
            cluster.createNamespace("gc-other");
            cluster.send(
                    "POST",
                    KindPaths.collection("ConfigMap", "gc-other"),
                    "{\"metadata\": {\"name\": \"far\"}}");
        } else if (text.startsWith(REQUESTED)) {
            names.know("<base64>", CertificateRequest.base64(text.substring(REQUESTED.length())));
        } else if (text.startsWith(RESTARTED)) {
            cluster.send(
                    "PATCH",
                    KindPaths.collection("Pod", scenario.namespace())
                            + "/"
                            + names.fill("rs-<pod3>")
                            + "/status",
                    "{\"status\": {\"containerStatuses\": [{\"name\": \"c\", \"restartCount\": 3}]}}");
        } else if (text.equals("the controller starts")) {
            cluster.startControllers();
        }
    }

    /**
     * Seconds to wait before a step. Of two pods that were ready for about the same time, a
     * controller deletes the one with the smaller uid, so by chance; with these seconds between
     * them their ages decide, for the recorded one.
     */
    double pauseBefore(Recorded step) {
        return step instanceof Recorded.Request request && request.object().equals("Pod/loose1")
                ? 4
                : 0;
    }

    /**
     * The uid that a recording hides though it is a certain one.
     *
     * @param dependent the object whose owner it names
     */
    Optional<String> uidOfOwner(String dependent) throws InterruptedException {
        return switch (dependent) {
            case "wrongns" ->
                    Optional.of(
                            cluster.uid(KindPaths.collection("ConfigMap", "gc-other") + "/far"));
            case "by-namespace" ->
                    Optional.of(
                            cluster.uid(
                                    KindPaths.collection("Namespace", "")
                                            + "/"
                                            + scenario.namespace()));
            default -> Optional.empty();
        };
    }
}
