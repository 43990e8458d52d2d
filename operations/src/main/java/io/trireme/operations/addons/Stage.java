package io.trireme.operations.addons;

import io.trireme.api.kinds.catalog.BuiltInKinds;

import java.util.Set;
import java.util.stream.Collectors;

/** The order in which objects are applied. They are pruned in reverse. */
enum Stage {
    NAMESPACES,
    DEFINITIONS,
    /** What pods and bindings refer to, or are admitted by. */
    ACCOUNTS_AND_POLICIES,
    BINDINGS,
    CONFIGURATION,
    WORKLOADS,
    API_SERVICES,
    CUSTOM_RESOURCES,
    /** Last, since a webhook without its server would reject the add-on's own objects. */
    ADMISSION;

    private static final Set<String> BUILT_IN_GROUPS =
            BuiltInKinds.definitions().stream()
                    .map(definition -> definition.kind().group())
                    .collect(Collectors.toUnmodifiableSet());

    static Stage of(ObjectRef object) {
        if (!BUILT_IN_GROUPS.contains(object.group())) {
            return CUSTOM_RESOURCES;
        }
        if (object.group().equals("admissionregistration.k8s.io")) {
            return ADMISSION;
        }
        return switch (object.kind()) {
            case "Namespace" -> NAMESPACES;
            case "CustomResourceDefinition" -> DEFINITIONS;
            case "ServiceAccount",
                    "Role",
                    "ClusterRole",
                    "PriorityClass",
                    "RuntimeClass",
                    "StorageClass",
                    "IngressClass",
                    "CSIDriver",
                    "ResourceQuota",
                    "LimitRange",
                    "NetworkPolicy" ->
                    ACCOUNTS_AND_POLICIES;
            case "RoleBinding", "ClusterRoleBinding" -> BINDINGS;
            case "ConfigMap", "Secret", "PersistentVolume", "PersistentVolumeClaim", "Service" ->
                    CONFIGURATION;
            case "APIService" -> API_SERVICES;
            default -> WORKLOADS;
        };
    }
}
