package io.trireme.protection.importing;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.SchemaCatalog;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * The defaults that kube-apiserver adds on every read. Trireme serves objects as they are stored.
 */
final class ReadDefaults {
    private static final GroupVersionKind TEMPLATE = new GroupVersionKind("", "v1", "PodTemplate");

    private ReadDefaults() {}

    static void apply(GroupVersionKind kind, ObjectNode object) {
        BuiltInKinds.rules(kind).applyDefaults(object);
        switch (kind.kind()) {
            case "Service" -> service(Fields.child(object, "spec"));
            case "ControllerRevision" -> revision(object);
            default -> {}
        }
    }

    /** A Service that was last written before dual-stack networking has only {@code clusterIP}. */
    private static void service(ObjectNode spec) {
        String address = Fields.text(spec, "clusterIP");
        if (address.isEmpty() || Fields.has(spec, "ipFamilies")) {
            return;
        }
        spec.putArray("clusterIPs").add(address);
        spec.putArray("ipFamilies").add(address.contains(":") ? "IPv6" : "IPv4");
        Fields.putIfAbsent(spec, "ipFamilyPolicy", "SingleStack");
    }

    /**
     * Gives the revision's template the defaults that its workload gets. If the two differed, the
     * controller would create a new revision and replace every pod.
     */
    private static void revision(ObjectNode revision) {
        // The revisions of other controllers hold whatever those put there.
        boolean builtInOwner =
                Fields.objects(revision, "metadata", "ownerReferences").stream()
                        .anyMatch(owner -> Fields.text(owner, "apiVersion").startsWith("apps/"));
        if (!builtInOwner
                || !(Fields.at(revision, "data", "spec", "template")
                        instanceof ObjectNode template)) {
            return;
        }
        ObjectNode holder = revision.objectNode();
        holder.set("template", template.deepCopy().without(List.of("$patch")));
        var schema = SchemaCatalog.builtIn().findKind(TEMPLATE).orElseThrow();
        ObjectNode before = ObjectDecoder.conform(holder, schema).object();
        ObjectNode after = before.deepCopy();
        BuiltInKinds.rules(TEMPLATE).applyDefaults(after);
        if (!Fields.same(before, after)) {
            template.set("spec", after.path("template").path("spec"));
        }
    }
}
