package io.trireme.chaostests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.kubernetes.client.ProtoClient;
import io.kubernetes.client.ProtoClient.ObjectOrStatus;
import io.kubernetes.client.proto.Meta.ObjectMeta;
import io.kubernetes.client.proto.V1.ConfigMap;
import io.kubernetes.client.proto.V1.ConfigMapList;
import io.trireme.chaostests.cluster.ConcurrentTest;

import java.time.Duration;
import java.util.List;

/**
 * The messages of the official client's protobuf classes, which no JSON touches on their way: what
 * controllers in Go speak to the server.
 */
@ClientTest
class ProtobufClientIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final String maps;
    private final ProtoClient client;
    private final ProtobufWatch watch;

    ProtobufClientIT(Workspace shop) throws Exception {
        maps = "/api/v1/namespaces/" + shop.name() + "/configmaps";
        var connection = Clients.official(shop.cluster());
        client = new ProtoClient(connection);
        watch = new ProtobufWatch(connection, maps);
    }

    private static ConfigMap configMap(String name, String value) {
        return ConfigMap.newBuilder()
                .setMetadata(ObjectMeta.newBuilder().setName(name).putLabels("w", "1"))
                .putData("k", value)
                .build();
    }

    private ConfigMap create(String name) throws Exception {
        return object(client.create(configMap(name, "1"), maps, "v1", "ConfigMap"));
    }

    private ConfigMap change(ConfigMap before, String value) throws Exception {
        var changed = before.toBuilder().putData("k", value).build();
        return object(client.update(changed, path(before), "v1", "ConfigMap"));
    }

    private String path(ConfigMap map) {
        return maps + "/" + map.getMetadata().getName();
    }

    private static ConfigMap object(ObjectOrStatus<ConfigMap> answer) {
        assertNull(answer.status, () -> answer.status.getMessage());
        return answer.object;
    }

    @ConcurrentTest
    void objectFromCreateToDelete() throws Exception {
        var created = create("a");
        assertEquals(1, created.getMetadata().getLabelsCount());
        assertEquals(created, object(client.get(ConfigMap.newBuilder(), path(created))));
        var twice = client.create(configMap("a", "1"), maps, "v1", "ConfigMap").status;
        assertEquals("AlreadyExists", twice.getReason());

        var changed = change(created, "2");
        assertEquals("2", changed.getDataOrThrow("k"));
        var stale = client.update(created, path(created), "v1", "ConfigMap").status;
        assertEquals("Conflict", stale.getReason());
        assertEquals(409, stale.getCode());

        ObjectOrStatus<ConfigMapList> list =
                client.list(ConfigMapList.newBuilder(), maps + "?labelSelector=w%3D1");
        assertEquals(List.of(changed), list.object.getItemsList());

        var deleted = client.delete(ConfigMap.newBuilder(), path(created)).status;
        assertEquals("Success", deleted.getStatus());
        var gone = client.get(ConfigMap.newBuilder(), path(created)).status;
        assertEquals("NotFound", gone.getReason());
    }

    /** Every change is told once and in order, however often a server ends the watch. */
    @ConcurrentTest
    void watchGoesOnFromWhereItWasCut() throws Exception {
        var first = create("first");
        var second = create("second");
        change(create("third"), "2");
        client.delete(ConfigMap.newBuilder(), path(second));

        var seen =
                assertTimeoutPreemptively(
                        LIMIT, () -> watch.events(first.getMetadata().getResourceVersion(), 4));
        assertEquals(
                List.of("ADDED second", "ADDED third", "MODIFIED third", "DELETED second"), seen);
    }
}
