package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.DELETE;
import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.UPDATE;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.pod.PodTemplates;
import io.trireme.api.podsecurity.NamespaceStandards;
import io.trireme.api.podsecurity.PodSecurityConfig;
import io.trireme.api.podsecurity.PodStandard;
import io.trireme.api.podsecurity.Violation;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.object.Failures;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds pods to the standards that the labels of their namespace name (KEP-2579): pods are refused
 * or warned of, workloads that would make them only warned of. Judges what is about to be stored.
 */
public final class PodSecurity implements Admission {
    private static final GroupResource NAMESPACES = new GroupResource("", "namespaces");
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final String ANNOTATIONS = "pod-security.kubernetes.io/";
    private static final String EXEMPT = ANNOTATIONS + "exempt";

    /** Whoever writes these changes nothing of how a pod runs. */
    private static final Set<String> HARMLESS = Set.of("binding", "eviction", "status");

    /** Pods that are looked at when their namespace becomes stricter. */
    private static final int CHECKED_MAX = 3000;

    private final PodSecurityConfig config;
    private final ObjectReader cached;
    private final LiveReader live;

    public PodSecurity(PodSecurityConfig config, ObjectReader cached, LiveReader live) {
        this.config = config;
        this.cached = cached;
        this.live = live;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (request.operation() == DELETE) {
            return;
        }
        if (request.about("", "namespaces")) {
            if (request.subresource().isEmpty()) {
                judgeNamespace(request);
            }
            return;
        }
        var path = PodTemplates.find(request.resource().group(), request.kind());
        if (path.isEmpty()) {
            return;
        }
        boolean isPod = request.about("", "pods");
        if (isPod ? HARMLESS.contains(request.subresource()) : !request.subresource().isEmpty()) {
            return;
        }
        if (config.exemptions().namespaces().contains(request.namespace())) {
            AuditAnnotations.add(EXEMPT, "namespace");
        } else if (config.exemptions().usernames().contains(request.user().name())) {
            AuditAnnotations.add(EXEMPT, "user");
        } else if (!isPod || !keepsImages(request)) {
            var pod = Fields.at(request.object().orElseThrow(), path.get().toArray(String[]::new));
            judge(request, pod, isPod);
        }
    }

    /** Images are all of a pod that may change and that the standards could see. */
    private static boolean keepsImages(AdmissionRequest request) {
        return request.operation() == UPDATE
                && images(request.object().orElseThrow())
                        .equals(images(request.before().orElseThrow()));
    }

    private static List<List<String>> images(ObjectNode pod) {
        return Stream.of("initContainers", "containers", "ephemeralContainers")
                .map(list -> Fields.objects(pod, "spec", list))
                .map(list -> list.stream().map(one -> Fields.text(one, "image")).toList())
                .toList();
    }

    private void judge(AdmissionRequest request, JsonNode pod, boolean enforced) {
        var standards =
                cached.find(NAMESPACES, "", request.namespace())
                        .or(() -> live.read(NAMESPACES, "", request.namespace()))
                        .map(one -> NamespaceStandards.of(one, config))
                        .orElseThrow(() -> Failures.notFound(NAMESPACES, request.namespace()));
        if (config.exemptions().hasRuntimeClassOf(pod)) {
            AuditAnnotations.add(EXEMPT, "runtimeClass");
            return;
        }
        if (AuditAnnotations.enabled()) {
            annotate(standards, pod, enforced);
        }
        if (enforced) {
            var violations = standards.enforce().violations(pod);
            if (!violations.isEmpty()) {
                throw Failures.forbidden(
                        request.resource(),
                        request.name(),
                        "violates PodSecurity " + told(standards.enforce(), violations),
                        List.of());
            }
        }
        var violations = standards.warn().violations(pod);
        if (!violations.isEmpty()) {
            request.warnings()
                    .add("would violate PodSecurity " + told(standards.warn(), violations));
        }
    }

    private static void annotate(NamespaceStandards standards, JsonNode pod, boolean enforced) {
        if (!standards.errors().isEmpty()) {
            String errors =
                    standards.errors().stream()
                            .map(error -> error.field() + ": " + error.message())
                            .collect(Collectors.joining(", "));
            AuditAnnotations.add(ANNOTATIONS + "error", "Failed to parse policy: " + errors);
        }
        if (enforced) {
            AuditAnnotations.add(ANNOTATIONS + "enforce-policy", standards.enforce().toString());
        }
        var violations = standards.audit().violations(pod);
        if (!violations.isEmpty()) {
            AuditAnnotations.add(
                    ANNOTATIONS + "audit-violations",
                    "would violate PodSecurity " + told(standards.audit(), violations));
        }
    }

    private static String told(PodStandard standard, List<Violation> violations) {
        return GoText.quoted(standard.toString())
                + ": "
                + violations.stream().map(Violation::toString).collect(Collectors.joining(", "));
    }

    private void judgeNamespace(AdmissionRequest request) {
        var namespace = request.object().orElseThrow();
        var standards = NamespaceStandards.of(namespace, config);
        var before = request.before().map(one -> NamespaceStandards.of(one, config));
        boolean newlyWrong =
                before.filter(one -> one.errors().equals(standards.errors())).isEmpty();
        if (!standards.errors().isEmpty() && newlyWrong) {
            throw Failures.invalid("", "Namespace", request.name(), standards.errors());
        }
        if (before.isPresent() && !standards.enforcesMoreThan(before.get())) {
            return;
        }
        if (config.exemptions().namespaces().contains(request.name())) {
            config.findIgnoredLabelsWarning(namespace).ifPresent(request.warnings()::add);
        } else if (before.isPresent()) {
            warnOfPods(request, standards.enforce());
        }
    }

    /** Pods that are there stay; who makes their namespace stricter learns of them. */
    private void warnOfPods(AdmissionRequest request, PodStandard standard) {
        String namespace = request.name();
        int count = cached.count(PODS, namespace);
        if (count > CHECKED_MAX) {
            request.warnings()
                    .add(
                            "new PodSecurity enforce level only checked against the first %d of %d"
                                            .formatted(CHECKED_MAX, count)
                                    + " existing pods");
        }
        Map<String, List<String>> podsByReasons =
                cached.stream(PODS, namespace)
                        .limit(CHECKED_MAX)
                        .filter(pod -> !config.exemptions().hasRuntimeClassOf(pod))
                        .collect(
                                Collectors.groupingBy(
                                        pod -> reasons(standard, pod),
                                        TreeMap::new,
                                        Collectors.mapping(
                                                pod -> Fields.text(pod, "metadata", "name"),
                                                Collectors.toList())));
        podsByReasons.remove("");
        if (!podsByReasons.isEmpty()) {
            request.warnings()
                    .add(
                            "existing pods in namespace %s violate the new PodSecurity enforce level %s"
                                    .formatted(
                                            GoText.quoted(namespace),
                                            GoText.quoted(standard.toString())));
        }
        podsByReasons.entrySet().stream()
                .map(entry -> named(entry.getValue()) + ": " + entry.getKey())
                .sorted()
                .forEach(request.warnings()::add);
    }

    private static String reasons(PodStandard standard, ObjectNode pod) {
        return standard.violations(pod).stream()
                .map(Violation::reason)
                .collect(Collectors.joining(", "));
    }

    /** The first of some pods, which come in the order of their names, and how many more. */
    private static String named(List<String> pods) {
        int others = pods.size() - 1;
        return pods.getFirst()
                + switch (others) {
                    case 0 -> "";
                    case 1 -> " (and 1 other pod)";
                    default -> " (and " + others + " other pods)";
                };
    }
}
