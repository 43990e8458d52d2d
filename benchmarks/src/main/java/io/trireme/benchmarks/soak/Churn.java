package io.trireme.benchmarks.soak;

import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.time.Duration;

/** Applications that come and go, each in a namespace of its own, so that no name repeats. */
final class Churn {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String TIMEOUT = "--timeout=4m";

    private final Kubectl kubectl;
    private final int replicas;
    private int rounds;

    Churn(RunningCluster cluster, int replicas) {
        this.kubectl = cluster.kubectl().withLimit(LIMIT);
        this.replicas = replicas;
    }

    /** Starts an application, calls it through DNS and its Service, and deletes it. */
    void round() throws IOException, InterruptedException {
        String namespace = "churn-" + ++rounds;
        Kubectl inside = kubectl.inNamespace(namespace);
        kubectl.run("create", "namespace", namespace).requireSuccess();
        inside.runWithInput(application(), "create", "-f", "-").requireSuccess();
        inside.run("rollout", "status", "deployment/web", TIMEOUT).requireSuccess();
        inside.run("wait", "--for=condition=Complete", "job/call", TIMEOUT).requireSuccess();
        inside.run("logs", "job/call").requireSuccess();
        inside.run("exec", "deployment/web", "--", "true").requireSuccess();
        kubectl.run("delete", "namespace", namespace, TIMEOUT).requireSuccess();
    }

    private String application() {
        return """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: page}
        data: {index.html: hello}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: password}
        stringData: {PASSWORD: example}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {selector: {app: web}, ports: [{port: 80}]}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: %d
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              terminationGracePeriodSeconds: 1
              volumes: [{name: page, configMap: {name: page}}, {name: scratch, emptyDir: {}}]
              containers:
              - name: main
                image: localhost/trireme/busybox:1
                command: [httpd, -f, -v, -h, /page]
                envFrom: [{secretRef: {name: password}}]
                volumeMounts: [{name: page, mountPath: /page}, {name: scratch, mountPath: /scratch}]
                readinessProbe: {httpGet: {port: 80}, periodSeconds: 2}
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: call}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers:
              - name: main
                image: localhost/trireme/busybox:1
                command: [sh, -c, 'until timeout 5 wget -qO- http://web; do sleep 1; done']
        """
                .formatted(replicas);
    }

    /** The number of pods that have come and gone. */
    int pods() {
        return rounds * (replicas + 1);
    }
}
