package io.trireme.apiserver.registry;

import io.trireme.api.GroupVersionKind;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.policies.ParamKinds;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** The parameters of policies: objects of what is served, custom resources included. */
record ServedParams(ServedResources served) implements ParamKinds {
    @Override
    public Optional<ParamKind> find(GroupVersionKind kind) {
        return served.definitions().stream()
                .filter(definition -> definition.kind().equals(kind))
                .flatMap(definition ->
                        served.find(kind.groupVersion(), definition.plural()).stream())
                .findFirst()
                .map(Objects::new);
    }

    private record Objects(Resource resource) implements ParamKind {
        @Override
        public boolean namespaced() {
            return resource.definition().namespaced();
        }

        @Override
        public Optional<ObjectNode> find(String namespace, String name) {
            return resource.cache()
                    .find(resource.path(namespace, name))
                    .flatMap(StoredObject::findTree)
                    .map(resource.view()::served);
        }

        @Override
        public List<ObjectNode> list(String namespace) {
            return resource.view()
                    .servedAll(
                            resource.cache().snapshot().namespace(namespace).stream()
                                    .map(StoredObject::findTree)
                                    .flatMap(Optional::stream)
                                    .toList());
        }
    }
}
