package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Argo CD deploys each commit, and Prometheus discovers and scrapes the new pod. */
@Tag("operators")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class ArgoCdIT {
    private static final String COMMIT =
            """
            until [ -f /tmp/application/.git/HEAD ]; do sleep 1; done
            cd /tmp/application
            cat >pod.yaml <<END
            apiVersion: v1
            kind: Pod
            metadata: {name: $0, labels: {app: application}}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
              - name: main
                image: localhost/trireme/busybox:1
                command: [sh, -c, 'echo deployed 1 >/var/www/metrics; exec httpd -f -h /var/www']
                ports: [{containerPort: 80}]
            END
            git add pod.yaml
            git -c user.name=test -c user.email=test@example.com commit -q -m "$0"
            git rev-parse HEAD
            """;

    private final RealNodes nodes;
    private final TestNamespace namespace;

    ArgoCdIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @Test
    void commitsAreDeployedAndScrapedAfterTheLossOfEachServerAndARollingRestart() throws Exception {
        Path programs = Path.of(AddOns.require("argocd", "conda-forge")).getParent().getParent();
        AddOns.apply(namespace, "argo-cd.yaml", Map.of("PROGRAMS", programs.toString()));
        namespace.kubectl(
                "wait",
                "--for=condition=Established",
                "crd/applications.argoproj.io",
                "crd/appprojects.argoproj.io");
        createApplication();
        namespace.awaitReady("sources");
        deploy("first");

        for (String server : nodes.cluster().servers()) {
            nodes.cluster().kill(server);
            deploy("without-" + server);
            nodes.cluster().restart();
        }
        nodes.cluster().trireme("restart", "--yes").requireSuccess();
        deploy("restarted");

        assertEquals(
                "0 0",
                namespace.kubectl(
                        "get",
                        "pod/argo-cd",
                        "pod/prometheus",
                        "--output=jsonpath={.items[*].status.containerStatuses[*].restartCount}"));
    }

    private void createApplication() {
        namespace.create(
                """
                apiVersion: argoproj.io/v1alpha1
                kind: AppProject
                metadata: {name: default}
                spec: {sourceRepos: ['*'], destinations: [{server: '*', namespace: '*'}]}
                ---
                apiVersion: argoproj.io/v1alpha1
                kind: Application
                metadata: {name: application}
                spec:
                  project: default
                  source: {repoURL: 'git://sources/application', path: ., targetRevision: main}
                  destination: {server: 'https://kubernetes.default.svc', namespace: %s}
                  syncPolicy: {automated: {prune: true}}
                """
                        .formatted(namespace.name()));
    }

    /** Replaces the application's only pod. */
    private void deploy(String pod) throws IOException, InterruptedException {
        String commit =
                namespace.kubectl("exec", "sources", "-c", "git", "--", "sh", "-ec", COMMIT, pod);

        await().pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    var status =
                            JsonMapper.shared()
                                    .readTree(
                                            namespace.kubectl(
                                                    "get", "application/application", "-ojson"))
                                    .path("status");
                    assertEquals(
                            List.of(commit, "Synced", "Healthy"),
                            List.of(
                                    status.at("/sync/revision").asString(),
                                    status.at("/sync/status").asString(),
                                    status.at("/health/status").asString()),
                            status::toString);
                    assertEquals(List.of(pod), scrapedPods());
                });
    }

    private List<String> scrapedPods() {
        String query =
                "/api/v1/namespaces/%s/pods/prometheus:9090/proxy/api/v1/query?query=deployed"
                        .formatted(namespace.name());
        return JsonMapper.shared().readTree(nodes.client().raw(query)).findValuesAsString("pod");
    }
}
