package io.trireme.operations.join;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.PatchType;
import io.trireme.client.json.StatusReader;
import io.trireme.config.HostPort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The API objects that joining machines need besides a token: access to the join routes, and
 * kubeadm's {@code cluster-info}, which anyone may read and the bootstrap signer signs.
 */
public final class JoinObjects {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String GROUP = "rbac.authorization.k8s.io";
    private static final String PUBLIC = "namespaces/kube-public/";
    private static final String INFO_READER = "trireme:cluster-info-reader";

    private JoinObjects() {}

    /**
     * Applies the roles. Creates cluster-info only if it is missing, so an edited address stays.
     */
    public static void ensure(ApiClient admin, HostPort server, Path ca)
            throws IOException, InterruptedException {
        allowPost(
                admin,
                "trireme:join",
                NodeAgentNames.BOOTSTRAP_GROUP,
                List.of(JoinApi.CHECK, JoinApi.SETUP));
        allowPost(admin, "trireme:leave", "system:nodes", List.of(JoinApi.DELETE_NODE));
        var rule =
                Map.of(
                        "verbs",
                        List.of("get"),
                        "apiGroups",
                        List.of(""),
                        "resources",
                        List.of("configmaps"),
                        "resourceNames",
                        List.of("cluster-info"));
        apply(admin, PUBLIC + "roles/", "Role", INFO_READER, Map.of("rules", List.of(rule)));
        apply(
                admin,
                PUBLIC + "rolebindings/",
                "RoleBinding",
                INFO_READER,
                binding(
                        "Role",
                        INFO_READER,
                        List.of("system:authenticated", "system:unauthenticated")));
        try {
            ConfigMap _ =
                    admin.resource(ConfigMap.class)
                            .create(
                                    new ConfigMapBuilder()
                                            .withNewMetadata()
                                            .withNamespace("kube-public")
                                            .withName("cluster-info")
                                            .endMetadata()
                                            .addToData(
                                                    "kubeconfig",
                                                    new KubeconfigText(
                                                                    "https://" + server,
                                                                    Files.readAllBytes(ca))
                                                            .withoutUser())
                                            .build());
        } catch (ApiClientException e) {
            if (!e.isAlreadyExists()) {
                throw e;
            }
        }
    }

    private static void allowPost(ApiClient admin, String name, String group, List<String> paths)
            throws IOException, InterruptedException {
        apply(
                admin,
                "clusterroles/",
                "ClusterRole",
                name,
                Map.of(
                        "rules",
                        List.of(Map.of("verbs", List.of("post"), "nonResourceURLs", paths))));
        apply(
                admin,
                "clusterrolebindings/",
                "ClusterRoleBinding",
                name,
                binding("ClusterRole", name, List.of(group)));
    }

    private static Map<String, Object> binding(String roleKind, String role, List<String> groups) {
        return Map.of(
                "roleRef",
                Map.of("apiGroup", GROUP, "kind", roleKind, "name", role),
                "subjects",
                groups.stream()
                        .map(name -> Map.of("apiGroup", GROUP, "kind", "Group", "name", name))
                        .toList());
    }

    private static void apply(
            ApiClient admin,
            String collection,
            String kind,
            String name,
            Map<String, Object> fields)
            throws IOException, InterruptedException {
        var object = new TreeMap<>(fields);
        object.putAll(
                Map.of(
                        "apiVersion",
                        GROUP + "/v1",
                        "kind",
                        kind,
                        "metadata",
                        Map.of("name", name)));
        var response =
                admin.call(
                        new ApiCall(
                                "PATCH",
                                RBAC + collection + name + "?fieldManager=trireme&force=true",
                                new TreeMap<>(
                                        Map.of("content-type", PatchType.APPLY.contentType())),
                                JoinApi.JSON.writeValueAsBytes(object)));
        if (!response.success()) {
            throw new ApiClientException(
                    StatusReader.read(response.status(), response.headers(), response.body()));
        }
    }
}
