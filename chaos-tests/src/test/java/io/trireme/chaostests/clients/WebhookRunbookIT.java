package io.trireme.chaostests.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The commands of the manual's runbook for a failing webhook. */
@ClientTest
final class WebhookRunbookIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Its Service does not exist. */
    private static final String WEBHOOK =
            """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: NAMESPACE}
            webhooks:
            - name: policy.example.com
              admissionReviewVersions: [v1]
              sideEffects: None
              namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAMESPACE}}
              clientConfig: {service: {name: policy, namespace: NAMESPACE}}
              rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
            """;

    @Test
    void logNamesTheConfigurationWhichCanBeRemovedAndCreatedAgain(Workspace workspace)
            throws Exception {
        List<String> commands = commands(workspace.name());
        assertEquals(3, commands.size(), commands::toString);
        workspace.succeed("create", "-f", workspace.file("original.yaml", WEBHOOK));
        try {
            awaitDryRun(workspace, "failed calling webhook");
            String findName =
                    "grep -rh 'webhook call failed' '%s/logs' | grep 'configuration=\"%s\"'"
                            .formatted(workspace.cluster().folder(), workspace.name());
            await().atMost(LIMIT).untilAsserted(() -> workspace.shell(findName).requireSuccess());

            workspace.shell(commands.get(0)).requireSuccess();
            workspace.shell(commands.get(1)).requireSuccess();
            awaitDryRun(workspace, "created (server dry run)");

            workspace.shell(commands.get(2)).requireSuccess();
            awaitDryRun(workspace, "failed calling webhook");
        } finally {
            workspace.succeed(
                    "delete",
                    "validatingwebhookconfiguration",
                    workspace.name(),
                    "--ignore-not-found");
        }
    }

    private static List<String> commands(String name) throws IOException {
        return Files.readAllLines(Path.of("../docs/runbooks/troubleshooting.md")).stream()
                .dropWhile(line -> !line.equals("### A failing webhook"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("    kubectl "))
                .map(line -> line.replace("NAME", name))
                .toList();
    }

    private static void awaitDryRun(Workspace workspace, String expected) {
        await().atMost(LIMIT)
                .untilAsserted(() -> {
                    var result =
                            workspace.shell("kubectl create secret generic probe --dry-run=server");
                    assertTrue(result.out().contains(expected), result::describe);
                });
    }
}
