package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.DELETE;

import io.trireme.api.GroupResource;
import io.trireme.api.cel.AccessJudge;
import io.trireme.api.cel.AdmissionValues;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.Selectors;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** What webhooks and policies are chosen by beside the write itself. */
public record Surroundings(
        ObjectReader cached, LiveReader live, ServedResources served, Authorizer authorizer) {
    private static final GroupResource NAMESPACES = new GroupResource("", "namespaces");

    /**
     * The namespace that an object is in; empty for one that is in none, and for namespaces.
     *
     * @throws ApiStatusException 404 if it is not there
     */
    public Optional<ObjectNode> namespace(AdmissionRequest request) {
        return request.target().definition().namespaced()
                ? Optional.of(namespace(request.namespace()))
                : Optional.empty();
    }

    /** What expressions see of a write. */
    public AdmissionValues values(SeenWrite write) {
        var request = write.request();
        return AdmissionValues.of(
                write.object(),
                write.before(),
                RequestDocument.of(write),
                namespace(request),
                question -> judge(request.user(), question));
    }

    private AccessJudge.Answer judge(User user, AccessJudge.Question question) {
        var decision =
                authorizer.decide(
                        new Attributes(
                                question.account().map(Surroundings::user).orElse(user),
                                question.verb(),
                                question.path().isEmpty(),
                                question.namespace(),
                                question.group(),
                                question.resource(),
                                question.subresource(),
                                question.name(),
                                question.path(),
                                "*",
                                new Selectors(question.fieldSelector(), question.labelSelector())));
        return new AccessJudge.Answer(decision.allowed(), decision.reason(), decision.error());
    }

    private static User user(AccessJudge.ServiceAccount account) {
        return User.of(
                "system:serviceaccount:" + account.namespace() + ":" + account.name(),
                "system:serviceaccounts",
                "system:serviceaccounts:" + account.namespace(),
                User.AUTHENTICATED);
    }

    private ObjectNode namespace(String name) {
        return cached.find(NAMESPACES, "", name)
                .or(() -> live.read(NAMESPACES, "", name))
                .orElseThrow(() -> new ApiStatusException(ApiStatus.notFound(NAMESPACES, name)));
    }

    /**
     * By whose labels a namespace selector chooses: those of a namespace that is written are its
     * own, as they will be. Empty for other objects without a namespace, which all selectors
     * choose.
     */
    Optional<ObjectNode> selectedNamespace(AdmissionRequest request) {
        if (!request.resource().equals(NAMESPACES)) {
            return namespace(request);
        }
        return request.operation() == DELETE || !request.subresource().isEmpty()
                ? request.before()
                : request.object();
    }

    /** Converts a built-in object between two forms of one stored resource. */
    ObjectNode convertBuiltIn(ObjectNode object, ResourceDefinition from, ResourceDefinition to) {
        var stored = served.find(from).orElseThrow().view().stored(object.deepCopy());
        return served.find(to).orElseThrow().view().served(stored);
    }

    /** The other versions and groups in which the requested resource or subresource is served. */
    List<ResourceDefinition> equivalents(AdmissionRequest request) {
        String subresource = request.subresource();
        return served.equivalents(request.target().definition()).stream()
                .map(Resource::definition)
                .filter(one -> subresource.isEmpty() || one.subresources().containsKey(subresource))
                .toList();
    }
}
