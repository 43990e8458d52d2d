package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.selector.LabelSelector;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/**
 * Which writes a webhook or a policy is asked about.
 *
 * @param rules of which one must fit
 * @param excluded of which none may fit
 * @param equivalent whether a rule for one version of a resource is meant for all its versions
 */
public record MatchConstraints(
        List<ResourceRule> rules,
        List<ResourceRule> excluded,
        LabelSelector namespaces,
        LabelSelector objects,
        boolean equivalent) {
    private static final List<ResourceRule> ALL =
            List.of(
                    new ResourceRule(
                            List.of("*"),
                            List.of("*"),
                            List.of("*"),
                            List.of("*/*"),
                            List.of(),
                            "*"));

    /** Of a webhook. */
    public static MatchConstraints ofWebhook(JsonNode webhook) {
        return of(webhook, rules(webhook, "rules"));
    }

    /** Of a policy ({@code matchConstraints}). */
    public static MatchConstraints ofPolicy(JsonNode match) {
        return of(match, rules(match, "resourceRules"));
    }

    /** Of a binding ({@code matchResources}), which without rules is for all that its policy is. */
    public static MatchConstraints ofBinding(JsonNode match) {
        return of(
                match, Fields.empty(match, "resourceRules") ? ALL : rules(match, "resourceRules"));
    }

    private static MatchConstraints of(JsonNode match, List<ResourceRule> rules) {
        return new MatchConstraints(
                rules,
                rules(match, "excludeResourceRules"),
                selector(match, "namespaceSelector"),
                selector(match, "objectSelector"),
                !Fields.text(match, "matchPolicy").equals("Exact"));
    }

    private static List<ResourceRule> rules(JsonNode match, String field) {
        return Fields.objects(match, field).stream().map(ResourceRule::of).toList();
    }

    private static LabelSelector selector(JsonNode match, String field) {
        return Fields.has(match, field)
                ? LabelSelector.of(match.path(field))
                : LabelSelector.everything();
    }

    /**
     * The requested resource or the equivalent one that a rule names; empty if there is no match.
     *
     * @throws io.trireme.api.status.ApiStatusException 404 if the object's namespace is not there
     */
    public Optional<ResourceDefinition> match(AdmissionRequest request, Surroundings around) {
        return match(rules, request, around)
                .filter(_ ->
                        match(excluded, request, around).isEmpty()
                                && selects(request)
                                && selectsNamespace(request, around));
    }

    private Optional<ResourceDefinition> match(
            List<ResourceRule> some, AdmissionRequest request, Surroundings around) {
        var requested = request.target().definition();
        if (some.stream().anyMatch(rule -> rule.matches(request, requested))) {
            return Optional.of(requested);
        }
        if (!equivalent || some.isEmpty()) {
            return Optional.empty();
        }
        var others = around.equivalents(request);
        return some.stream()
                .flatMap(rule -> others.stream().filter(other -> rule.matches(request, other)))
                .findFirst();
    }

    /** What an object was counts as well as what it becomes, so that nobody slips out of sight. */
    private boolean selects(AdmissionRequest request) {
        if (request.operation() == AdmissionRequest.Operation.CONNECT) {
            // Connection options have no labels, not even an empty set.
            return objects.matchesEverything();
        }
        return objects.matchesEverything()
                || request.object().filter(objects::selects).isPresent()
                || request.before().filter(objects::selects).isPresent();
    }

    private boolean selectsNamespace(AdmissionRequest request, Surroundings around) {
        return namespaces.matchesEverything()
                || around.selectedNamespace(request).map(namespaces::selects).orElse(true);
    }
}
