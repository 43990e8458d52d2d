package io.trireme.apiserver.rbac;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.stream.Stream;

/**
 * The current policy. A decision reflects every change that the watch caches had before it began.
 */
public final class RbacIndex implements AutoCloseable {
    private final ObjectReader objects;
    private final Derived<RbacPolicy> policy;

    private RbacIndex(ObjectReader objects) {
        this.objects = objects;
        var resources =
                Stream.of("clusterroles", "roles", "clusterrolebindings", "rolebindings")
                        .map(RbacIndex::resource)
                        .toList();
        policy = Derived.from(objects, resources, this::build);
    }

    public static RbacIndex open(ObjectReader objects) {
        return new RbacIndex(objects);
    }

    private static GroupResource resource(String plural) {
        return new GroupResource("rbac.authorization.k8s.io", plural);
    }

    RbacPolicy policy() {
        return policy.present();
    }

    private RbacPolicy build() {
        return new RbacPolicy(
                list("clusterroles"),
                list("roles"),
                list("clusterrolebindings"),
                list("rolebindings"));
    }

    private List<ObjectNode> list(String plural) {
        return objects.list(resource(plural), "");
    }

    @Override
    public void close() {
        policy.close();
    }
}
