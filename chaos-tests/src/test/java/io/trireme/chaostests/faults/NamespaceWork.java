package io.trireme.chaostests.faults;

import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.controllers.NamespaceRules;
import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.controllers.ObjectId;
import io.trireme.chaostests.controllers.Rules;

/** A namespace with pods and much else is deleted; then the next one. */
final class NamespaceWork implements ControllerWork {
    private static final int MAPS = 60;

    private static final String MANIFEST =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: 20
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "example.test/web:1"}]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {selector: {app: web}, ports: [{port: 80}]}
            """;

    private final PatientKubectl kubectl;
    private final String prefix;
    private String namespace = "";

    /**
     * @param prefix begins the names of all its namespaces
     */
    NamespaceWork(PatientKubectl kubectl, String prefix) {
        this.kubectl = kubectl;
        this.prefix = prefix;
    }

    @Override
    public void begin(int round) {
        namespace = prefix + "-" + round;
        kubectl.apply(Manifests.namespace(namespace));
        var manifest = new StringBuilder(MANIFEST);
        for (int i = 1; i <= MAPS; i++) {
            manifest.append("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: map-")
                    .append(i)
                    .append("}}\n");
        }
        var within = kubectl.inNamespace(namespace);
        within.apply(manifest.toString());
        within.run("rollout", "status", "deployment/web", "--timeout=60s");
        kubectl.run("delete", "namespace", namespace, "--ignore-not-found", "--wait=false");
    }

    @Override
    public boolean done(ObjectHistory history) {
        return history.find(ObjectId.NAMESPACES, "", namespace).isEmpty();
    }

    @Override
    public boolean concerns(ObjectId id) {
        return id.namespace().startsWith(prefix)
                || (id.resource().equals(ObjectId.NAMESPACES) && id.name().startsWith(prefix));
    }

    @Override
    public Rules rules() {
        return new NamespaceRules();
    }
}
