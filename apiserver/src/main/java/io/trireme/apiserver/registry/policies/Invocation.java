package io.trireme.apiserver.registry.policies;

import io.trireme.apiserver.registry.object.ObjectMeta;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** One evaluation of a policy: through one binding, with one of its parameters. */
record Invocation<P>(Policy<P> policy, Binding binding, Optional<ObjectNode> param) {
    /** Identifies the invocation in both rounds of mutating admission. */
    List<String> key() {
        return List.of(
                policy.name(),
                binding.name(),
                param.map(ObjectMeta::namespace).orElse(""),
                param.map(ObjectMeta::name).orElse(""));
    }
}
