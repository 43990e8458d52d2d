package io.trireme.api.kinds.network;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;

import tools.jackson.databind.node.ObjectNode;

/** Endpoints of Services: EndpointSlices, and the older Endpoints. */
public final class EndpointRules {
    private EndpointRules() {}

    public static KindRules endpoints() {
        var ports = new DefaultTable("subsets[].ports[].protocol = \"TCP\"");
        return new KindRulesBuilder()
                .defaults(ports::apply)
                .check(EndpointsCheck::check)
                .warnings(NetworkWarnings::endpoints)
                .updateMayCreate()
                .build();
    }

    public static KindRules endpointSlice() {
        var table = new DefaultTable("ports[].name = \"\"\nports[].protocol = \"TCP\"");
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    Fields.nullIfAbsent(object, "endpoints");
                    Fields.nullIfAbsent(object, "ports");
                    Fields.objects(object, "endpoints")
                            .forEach(endpoint -> Fields.child(endpoint, "conditions"));
                })
                .defaults(table::apply)
                .onCreate(EndpointRules::prepareSlice)
                .onUpdate((object, _) -> prepareSlice(object))
                .generation("addressType", "endpoints", "ports", "metadata.labels")
                .check(EndpointSliceCheck::check)
                .checkUpdate(EndpointSliceCheck::update)
                .warnings(NetworkWarnings::endpointSlice)
                .build();
    }

    /**
     * Stored, a list without elements is none; a manager owns it all the same. The topology of
     * endpoints is that of a version that nobody can write any more.
     */
    private static void prepareSlice(ObjectNode object) {
        Fields.objects(object, "endpoints")
                .forEach(endpoint -> endpoint.remove("deprecatedTopology"));
        Fields.nullIfEmpty(object, "endpoints");
        Fields.nullIfEmpty(object, "ports");
    }
}
