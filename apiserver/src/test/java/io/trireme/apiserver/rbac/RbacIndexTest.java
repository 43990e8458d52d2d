package io.trireme.apiserver.rbac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

final class RbacIndexTest implements ObjectReader {
    private final Map<String, Map<String, ObjectNode>> stored = new HashMap<>();
    private final Map<String, Consumer<Optional<String>>> listeners = new HashMap<>();
    private int reads;
    private boolean failing;

    @Test
    void aChangeCostsOneReadHoweverManyBindingsThereAre() {
        try (var index = RbacIndex.open(this)) {
            put("clusterroles", "", "view", role("pods"));
            for (int i = 0; i < 5000; i++) {
                put("rolebindings", "n", "b" + i, binding("ClusterRole", "view", "u" + i));
            }
            assertEquals(1, index.policy().rulesFor(User.of("u1"), "n").rules().size());
            reads = 0;

            put("rolebindings", "n", "b1", binding("ClusterRole", "view", "other"));

            assertEquals(0, index.policy().rulesFor(User.of("u1"), "n").rules().size());
            assertEquals(1, index.policy().rulesFor(User.of("other"), "n").rules().size());
            assertEquals(1, reads);
        }
    }

    @Test
    void revocationSurvivesAFailedRead() {
        try (var index = RbacIndex.open(this)) {
            put("clusterroles", "", "view", role("pods"));
            put("rolebindings", "n", "b", binding("ClusterRole", "view", "u"));
            assertEquals(1, index.policy().rulesFor(User.of("u"), "n").rules().size());
            put("rolebindings", "n", "b", null);
            failing = true;
            assertThrows(IllegalStateException.class, index::policy);
            failing = false;

            assertEquals(List.of(), index.policy().rulesFor(User.of("u"), "n").rules());
        }
    }

    @Test
    void updatedPolicyEqualsOneThatIsBuiltFromScratch() {
        var random = new Random(1);
        try (var index = RbacIndex.open(this)) {
            for (int step = 0; step < 3000; step++) {
                changeSomething(random);
                if (random.nextInt(3) == 0) {
                    continue;
                }
                var built =
                        new RbacPolicy(
                                all("clusterroles"),
                                all("roles"),
                                all("clusterrolebindings"),
                                all("rolebindings"));
                for (String user : List.of("u0", "u1", "u2")) {
                    for (String namespace : List.of("", "n0", "n1")) {
                        assertEquals(
                                built.rulesFor(User.of(user), namespace),
                                index.policy().rulesFor(User.of(user), namespace),
                                "step " + step);
                    }
                }
            }
        }
    }

    private void changeSomething(Random random) {
        boolean cluster = random.nextBoolean();
        boolean isRole = random.nextBoolean();
        ObjectNode object;
        if (isRole) {
            object = role("r" + random.nextInt(100));
            object.withObject("/metadata/labels").put("to", "l" + random.nextInt(3));
            if (random.nextInt(3) == 0) {
                object.withArray("/aggregationRule/clusterRoleSelectors")
                        .addObject()
                        .putObject("matchLabels")
                        .put("to", "l" + random.nextInt(3));
            }
        } else {
            String kind = cluster || random.nextBoolean() ? "ClusterRole" : "Role";
            object =
                    binding(
                            kind,
                            "o" + random.nextInt(4),
                            "u" + random.nextInt(3),
                            "u" + random.nextInt(3));
        }
        put(
                (cluster ? "cluster" : "") + (isRole ? "roles" : "rolebindings"),
                cluster ? "" : "n" + random.nextInt(2),
                "o" + random.nextInt(4),
                random.nextInt(4) == 0 ? null : object);
    }

    private static ObjectNode role(String resource) {
        var role = JsonMapper.shared().createObjectNode();
        var rule = role.putArray("rules").addObject();
        rule.putArray("verbs").add("get");
        rule.putArray("resources").add(resource);
        return role;
    }

    private static ObjectNode binding(String kind, String role, String... users) {
        var binding = JsonMapper.shared().createObjectNode();
        binding.putObject("roleRef").put("kind", kind).put("name", role);
        for (String user : users) {
            binding.withArray("/subjects").addObject().put("kind", "User").put("name", user);
        }
        return binding;
    }

    /** Null deletes the object. */
    private void put(String plural, String namespace, String name, ObjectNode object) {
        if (object == null) {
            objects(plural).remove(path(namespace, name));
        } else {
            object.withObject("/metadata").put("namespace", namespace).put("name", name);
            objects(plural).put(path(namespace, name), object);
        }
        listeners.get(plural).accept(Optional.of(path(namespace, name)));
    }

    private static String path(String namespace, String name) {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }

    private Map<String, ObjectNode> objects(String plural) {
        return stored.computeIfAbsent(plural, _ -> new TreeMap<>());
    }

    private List<ObjectNode> all(String plural) {
        return List.copyOf(objects(plural).values());
    }

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        reads += objects(resource.resource()).size();
        return all(resource.resource());
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        if (failing) {
            throw new IllegalStateException("the store failed");
        }
        reads++;
        return Optional.ofNullable(objects(resource.resource()).get(path(namespace, name)));
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        return onObjectChange(resource, _ -> listener.run());
    }

    @Override
    public AutoCloseable onObjectChange(
            GroupResource resource, Consumer<Optional<String>> listener) {
        listeners.put(resource.resource(), listener);
        return () -> listeners.remove(resource.resource());
    }
}
