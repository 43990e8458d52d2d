package io.trireme.apiserver.differential;

import io.trireme.api.schema.Schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A field of a kind, reached through the fields in {@code parents} and any lists and maps between.
 *
 * @param owner the short name of the definition that declares it
 */
record Field(List<Field> parents, String owner, String name, Schema schema) {
    /** Set by the server, random in the response, or needed to route the request. */
    private static final Set<String> SKIPPED_METADATA =
            Set.of(
                    "uid",
                    "resourceVersion",
                    "managedFields",
                    "creationTimestamp",
                    "selfLink",
                    "generateName",
                    "namespace");

    /** All fields below a kind's schema. A recursive definition is entered twice. */
    static List<Field> all(Schema kind) {
        var fields = new ArrayList<Field>();
        collect(List.of(), kind, fields);
        fields.removeIf(field ->
                field.parents.isEmpty() && Set.of("apiVersion", "kind").contains(field.name));
        return fields;
    }

    private static void collect(List<Field> parents, Schema object, List<Field> fields) {
        String owner = shortName(object);
        long entered = parents.stream().filter(parent -> parent.owner.equals(owner)).count();
        if (entered >= 2 && !owner.isEmpty()) {
            return;
        }
        object.properties()
                .forEach((name, schema) -> {
                    boolean skipped =
                            (owner.equals("ObjectMeta") && SKIPPED_METADATA.contains(name))
                                    || (entered == 1
                                            && !owner.isEmpty()
                                            && !parents.getLast().name.equals("properties"));
                    if (!skipped) {
                        var field = new Field(parents, owner, name, schema);
                        fields.add(field);
                        collect(field.path(), element(schema), fields);
                    }
                });
    }

    /** The schema inside any lists and maps. */
    static Schema element(Schema schema) {
        return schema.items().or(schema::additionalProperties).map(Field::element).orElse(schema);
    }

    static String shortName(Schema schema) {
        return schema.definitionName()
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .orElse("");
    }

    /** The parents and this field. */
    List<Field> path() {
        var path = new ArrayList<>(parents);
        path.add(this);
        return path;
    }

    /** The name that the patterns of values.yaml match. */
    String key() {
        return owner + "." + name;
    }

    boolean isInside(String definition) {
        return path().stream().anyMatch(field -> field.owner.equals(definition));
    }

    boolean isStatus() {
        return path().getFirst().name.equals("status");
    }
}
