package io.trireme.deploy.training;

import java.util.List;
import java.util.Locale;

/** The kinds that {@link TrainingLoad} writes, each with a typical object. */
enum TrainingKind {
    CONFIG_MAP("v1", "ConfigMap", "\"data\":{\"settings\":\"" + "key = value; ".repeat(64) + "\"}"),
    SECRET("v1", "Secret", "\"data\":{\"token\":\"" + "c2VjcmV0".repeat(64) + "\"}"),
    POD("v1", "Pod", "\"spec\":" + podSpec()),
    LEASE(
            "coordination.k8s.io/v1",
            "Lease",
            "\"spec\":{\"holderIdentity\":\"training\",\"leaseDurationSeconds\":40}"),
    NODE(
            "v1",
            "Node",
            """
            "status":{"capacity":{"cpu":"4","memory":"16Gi","pods":"110"},
             "conditions":[{"type":"Ready","status":"False"}]}
            """),
    SERVICE("v1", "Service", "\"spec\":{\"selector\":{\"app\":\"web\"},\"ports\":[{\"port\":80}]}"),
    DEPLOYMENT(
            "apps/v1",
            "Deployment",
            """
            "spec":{"selector":{"matchLabels":{"app":"web"}},
                    "template":{"metadata":{"labels":{"app":"web"}},"spec":%s}}
            """
                    .formatted(podSpec()));

    static final List<TrainingKind> FREQUENT = List.of(CONFIG_MAP, POD, SECRET, LEASE, NODE);

    private final String apiVersion;
    private final String kind;
    private final String content;

    TrainingKind(String apiVersion, String kind, String content) {
        this.apiVersion = apiVersion;
        this.kind = kind;
        this.content = content;
    }

    private static String podSpec() {
        return """
        {"containers":[{"name":"main","image":"example.test/main:1",
          "ports":[{"containerPort":8080}],"env":[{"name":"MODE","value":"training"}],
          "resources":{"requests":{"cpu":"10m","memory":"16Mi"}}}]}
        """;
    }

    /** The path of the collection. */
    String path() {
        return (apiVersion.contains("/") ? "/apis/" : "/api/")
                + apiVersion
                + (this == NODE ? "/" : "/namespaces/default/")
                + kind.toLowerCase(Locale.ROOT)
                + "s";
    }

    String path(String name) {
        return path() + "/" + name;
    }

    String manifest(String name) {
        return """
        {"apiVersion":"%s","kind":"%s","metadata":{"name":"%s","labels":{"app":"training"}},%s}
        """
                .formatted(apiVersion, kind, name, content);
    }
}
