package io.trireme.controllers.admissionpolicystatus;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.kinds.Fields;
import io.trireme.api.schema.Schema;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceType;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.admissionpolicystatus.TypeCheckPlan.Warning;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.discovery.ApiCatalog;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Type-checks each generation of a ValidatingAdmissionPolicy once. */
public final class AdmissionPolicyStatusLoop {
    public static final String NAME = "validatingadmissionpolicy-status-controller";

    private static final String FIELD_MANAGER = "validatingadmissionpolicy-status";
    private static final ResourceType<GenericKubernetesResource> POLICIES =
            new ResourceType<>(
                    GenericKubernetesResource.class,
                    "admissionregistration.k8s.io",
                    "v1",
                    "validatingadmissionpolicies",
                    false);

    private final Informer<GenericKubernetesResource> cache;
    private final MetadataCaches metadata;
    private final ApiClient client;

    private AdmissionPolicyStatusLoop(
            Informer<GenericKubernetesResource> cache, MetadataCaches metadata, LeaderTerm term) {
        this.cache = cache;
        this.metadata = metadata;
        this.client = term.client();
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            RequiredInformers informers,
            MetadataCaches metadata,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<GenericKubernetesResource> cache =
                informers.informer(POLICIES, InformerOptions.ALL);
        cache.addHandler(Handlers.each(policy -> queue.add(ObjectKey.of(policy))));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new AdmissionPolicyStatusLoop(cache, metadata, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<ObjectNode> policy =
                cache.find(key)
                        .map(one -> (ObjectNode) ObjectCodec.toTree(one))
                        .filter(AdmissionPolicyStatusLoop::isNew);
        if (policy.isEmpty()) {
            return Optional.empty();
        }
        Optional<ApiCatalog> catalog = metadata.catalog();
        if (catalog.isEmpty()) {
            return Optional.of(MetadataCaches.CATALOG_WAIT);
        }
        List<Warning> warnings = check(policy.get(), catalog.get());
        GenericKubernetesResource _ =
                client.resource(POLICIES)
                        .apply(
                                key,
                                ObjectCodec.write(applied(policy.get(), warnings)),
                                "status",
                                FIELD_MANAGER);
        return Optional.empty();
    }

    private static boolean isNew(ObjectNode policy) {
        return Fields.number(policy, "metadata", "generation")
                > Fields.number(policy, "status", "observedGeneration");
    }

    private List<Warning> check(ObjectNode policy, ApiCatalog catalog) throws InterruptedException {
        var known = new KindSchemas(client, catalog);
        var schemas = TypeCheckPlan.schemas();
        for (GroupVersionKind kind : TypeCheckPlan.kinds(policy, catalog)) {
            Optional<Schema> schema = known.find(kind);
            schema.ifPresent(one -> schemas.put(kind, one));
        }
        Optional<GroupVersionKind> paramKind = TypeCheckPlan.paramKind(policy);
        Optional<Schema> params = Optional.empty();
        if (paramKind.isPresent()) {
            params = known.find(paramKind.get()).or(() -> Optional.of(KindSchemas.ANYTHING));
        }
        return TypeCheckPlan.warnings(policy, schemas, params);
    }

    private static ObjectNode applied(ObjectNode policy, List<Warning> warnings) {
        var applied = JsonNodeFactory.instance.objectNode();
        applied.put("apiVersion", "admissionregistration.k8s.io/v1");
        applied.put("kind", "ValidatingAdmissionPolicy");
        applied.putObject("metadata").put("name", Fields.text(policy, "metadata", "name"));
        var status = applied.putObject("status");
        status.put("observedGeneration", Fields.number(policy, "metadata", "generation"));
        var checking = status.putObject("typeChecking");
        if (!warnings.isEmpty()) {
            var list = checking.putArray("expressionWarnings");
            warnings.forEach(warning ->
                    list.addObject()
                            .put("fieldRef", warning.fieldRef())
                            .put("warning", warning.warning()));
        }
        return applied;
    }
}
