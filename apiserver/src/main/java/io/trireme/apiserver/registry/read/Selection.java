package io.trireme.apiserver.registry.read;

import io.trireme.api.selector.FieldSelector;
import io.trireme.api.selector.LabelSelector;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.Scope;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.Resource;

import java.util.List;
import java.util.Optional;

/** Which objects of a resource a list or watch is about. */
public record Selection(
        String namespace,
        LabelSelector labels,
        FieldSelector fields,
        Optional<String> name,
        ObjectView view) {

    /**
     * Those of many objects that may match, with the fields of their served form: only what comes
     * from here is for {@link #matches}.
     */
    List<CachedObject> candidates(List<CachedObject> objects) {
        return showsWhatIsCached()
                ? objects
                : view.indexed(objects.stream().filter(this::matchesButFields).toList(), fields);
    }

    /**
     * The part of the resource's cache that holds all of them, and as few others as possible. It
     * never holds another namespace's objects, which lists rely on.
     */
    Scope scope(Resource resource) {
        var single = name.or(() -> fields.required("metadata.name"));
        boolean placed = !namespace.isEmpty() || !resource.definition().namespaced();
        if (single.isPresent() && placed) {
            return new Scope.One(resource.path(namespace, single.get()));
        }
        var group = resource.cache().groupField().flatMap(fields::required);
        if (group.isPresent() && view.identity()) {
            return new Scope.Group(group.get(), namespace);
        }
        if (!namespace.isEmpty() || !view.identity()) {
            return Scope.namespace(namespace);
        }
        return fields.requirements().stream()
                .filter(FieldSelector.Requirement::equal)
                .<Scope>map(required -> new Scope.Field(required.field(), required.value()))
                .findFirst()
                .orElse(Scope.ALL);
    }

    /** Whether an object of the cache is one of them. */
    boolean selects(CachedObject object) {
        return showsWhatIsCached()
                ? matches(object)
                : candidates(List.of(object)).stream().anyMatch(this::matches);
    }

    /** As far as the selectors look. */
    private boolean showsWhatIsCached() {
        return fields.requirements().isEmpty() || view.identity();
    }

    private boolean matchesButFields(CachedObject object) {
        return (namespace.isEmpty() || namespace.equals(object.namespace()))
                && (name.isEmpty() || name.get().equals(object.name()))
                && labels.matches(object.labels());
    }

    boolean matches(CachedObject object) {
        return matchesButFields(object)
                && fields.matches(field -> object.field(view.storedField(field)));
    }

    /** Whether it is all of a namespace, so that counts are known without looking. */
    boolean everything() {
        return labels.matchesEverything() && fields.requirements().isEmpty() && name.isEmpty();
    }

    /** Refuses a field selector over a field that the resource does not offer. */
    void requireKnownFields(Resource resource) {
        var known = resource.definition().selectableFields();
        for (var requirement : fields.requirements()) {
            String field = requirement.field();
            if (field.equals("metadata.name")
                    || field.equals("metadata.namespace")
                    || known.containsKey(field)) {
                continue;
            }
            boolean plain =
                    known.keySet().stream()
                            .allMatch(key ->
                                    key.equals("metadata.name")
                                            || key.equals("metadata.namespace"));
            throw Failures.badRequest(
                    plain
                            ? GoText.quoted(field)
                                    + " is not a known field selector: only \"metadata.name\","
                                    + " \"metadata.namespace\""
                            : "field label not supported: " + field);
        }
    }
}
