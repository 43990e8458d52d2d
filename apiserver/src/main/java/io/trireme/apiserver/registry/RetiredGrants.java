package io.trireme.apiserver.registry;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.common.loop.Work;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

/**
 * Converts a cluster that release 0.1.0 created: deletes its broad grants, which let every node
 * read all Secrets. An object that an operator has marked {@code autoupdate: "false"} stays.
 */
record RetiredGrants(Resource roles, Resource bindings, Deletion deletion) implements Work {
    private static final Logger log = LoggerFactory.getLogger(RetiredGrants.class);

    @Override
    public void run() throws InterruptedException {
        delete(bindings, "trireme:nodes");
        delete(bindings, "trireme:controllers");
        delete(roles, "trireme:controllers");
    }

    private void delete(Resource resource, String name) throws InterruptedException {
        var found = resource.cache().find(name);
        if (found.flatMap(StoredObject::findTree)
                .filter(RetiredGrants::isAutoUpdated)
                .isPresent()) {
            deletion.deleteSeen(resource, found.get());
            log.atInfo()
                    .addKeyValue("resource", resource.name())
                    .addKeyValue("name", name)
                    .log("retired bootstrap grant deleted");
        }
    }

    private static boolean isAutoUpdated(JsonNode object) {
        return !Fields.text(
                        object,
                        "metadata",
                        "annotations",
                        "rbac.authorization.kubernetes.io/autoupdate")
                .equals("false");
    }
}
