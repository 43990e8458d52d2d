package io.trireme.operations.rotation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.operations.rotation.RotationReport.OldNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** {@link PublishedKeys} and {@link Followers} against a registry in memory. */
final class ApiObjectsTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final String DEFAULT = "/api/v1/namespaces/default/";
    private static final String SYSTEM = "/api/v1/namespaces/kube-system/";

    private final TestRegistry registry = TestRegistry.withBootstrapRoles(InstantSource.system());
    private final ApiClient api =
            new ApiClient(
                    new LoopbackTransport(
                            registry.handler(),
                            User.of("ann", "system:masters", User.AUTHENTICATED)));
    private final PublishedKeys keys = new PublishedKeys(api, registry.objects());

    @AfterEach
    void close() {
        registry.close();
    }

    private void send(String method, String path, String json) throws InterruptedException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        var response =
                api.call(
                        new ApiCall(
                                method,
                                path,
                                new TreeMap<>(Map.of("content-type", type)),
                                json.replace('\'', '"').getBytes(UTF_8)));
        assertTrue(
                response.success() || response.status() == 409,
                () -> new String(response.body(), UTF_8));
        registry.catchUp();
    }

    private String data(String path, String key) throws InterruptedException {
        return JsonMapper.shared()
                .readTree(api.call(ApiCall.get(path)).body())
                .path("data")
                .path(key)
                .asString("");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private void createToken(String name, String keyId, boolean immutable)
            throws InterruptedException {
        String header =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(("{\"kid\":\"" + keyId + "\"}").getBytes(UTF_8));
        send(
                "POST",
                DEFAULT + "secrets",
                "{'metadata':{'name':'%s','annotations':{'kubernetes.io/service-account.name':'a'}},'type':'kubernetes.io/service-account-token','immutable':%s,'data':{'token':'%s'}}"
                        .formatted(name, immutable, base64(header + ".b.c")));
    }

    @BeforeEach
    void createNamespaces() throws InterruptedException {
        for (String name : List.of("default", "kube-system", "kube-public")) {
            send("POST", "/api/v1/namespaces", "{'metadata':{'name':'%s'}}".formatted(name));
        }
    }

    @Test
    void everyCopyOfTheCaIsReplacedAndAnImmutableOneHoldsNothingUp() throws Exception {
        String info = "/api/v1/namespaces/kube-public/configmaps";
        send(
                "POST",
                DEFAULT + "configmaps",
                "{'metadata':{'name':'kube-root-ca.crt'},'immutable':true,'data':{'ca.crt':'old'}}");
        send(
                "POST",
                SYSTEM + "configmaps",
                "{'metadata':{'name':'kube-root-ca.crt'},'data':{'ca.crt':'old'}}");
        send(
                "POST",
                SYSTEM + "configmaps",
                "{'metadata':{'name':'extension-apiserver-authentication'},'data':{'client-ca-file':'old','requestheader-client-ca-file':'old'}}");
        send(
                "POST",
                info,
                "{'metadata':{'name':'cluster-info'},'data':{'kubeconfig':'certificate-authority-data: b2xk server: edited'}}");
        createToken("t", "old", false);

        keys.publish("new", "proxy");

        assertEquals("new", data(SYSTEM + "configmaps/kube-root-ca.crt", "ca.crt"));
        assertEquals(
                "new",
                data(SYSTEM + "configmaps/extension-apiserver-authentication", "client-ca-file"));
        assertEquals(
                "proxy",
                data(
                        SYSTEM + "configmaps/extension-apiserver-authentication",
                        "requestheader-client-ca-file"));
        assertEquals(
                "certificate-authority-data: bmV3 server: edited",
                data(info + "/cluster-info", "kubeconfig"));
        assertEquals(base64("new"), data(DEFAULT + "secrets/t", "ca.crt"));
    }

    @Test
    void onlyTokensOfOldKeysAndJoinTokensOfBeforeAreRemoved() throws Exception {
        createToken("frozen", "old", true);
        createToken("old", "old", false);
        createToken("new", "new", false);
        send(
                "POST",
                SYSTEM + "secrets",
                "{'metadata':{'name':'bootstrap-token-abcdef'},'type':'bootstrap.kubernetes.io/token','data':{'token-id':'YQ=='}}");

        keys.reissueAccountTokens("new");
        keys.revokeJoinTokens(Instant.EPOCH);

        assertEquals("", data(DEFAULT + "secrets/old", "token"));
        assertNotEquals("", data(DEFAULT + "secrets/new", "token"));
        assertEquals("YQ==", data(SYSTEM + "secrets/bootstrap-token-abcdef", "token-id"));
        keys.revokeJoinTokens(Instant.MAX);
        assertEquals("", data(SYSTEM + "secrets/bootstrap-token-abcdef", "token-id"));
    }

    private void createNode(String name, String version, String ready, String trust)
            throws InterruptedException {
        send(
                "POST",
                "/api/v1/nodes",
                "{'metadata':{'name':'%s','annotations':{'trireme.io/trust':'%s'}},'status':{'nodeInfo':{'kubeletVersion':'%s'},'conditions':[{'type':'Ready','status':'%s'}]}}"
                        .formatted(name, trust, version, ready));
    }

    @Test
    void reportNamesOlderAgentsNodesThatAreOffAndKubeletsWithOldCertificates() throws Exception {
        createNode("followed", "v1+trireme", "True", "digest");
        createNode("off", "v1+trireme", "Unknown", "");
        createNode("older", "v1+trireme", "True", "");
        createNode("stock", "v1", "True", "");
        createNode("stock-renewed", "v1", "True", "");
        var uses =
                List.of(
                        new RotationReport.Use("certificate", "system:node:stock", "", NOW),
                        new RotationReport.Use(
                                "certificate",
                                "system:node:stock-renewed",
                                "",
                                NOW.minusSeconds(61)));

        var nodes = new Followers(registry.objects()).old("digest", uses, NOW);

        assertEquals(
                List.of(
                        new OldNode("off", false),
                        new OldNode("older", true),
                        new OldNode("stock", true)),
                nodes);
        var report = new RotationReport(Optional.of(NOW), uses, false, nodes, List.of("a/b"), 1);
        assertEquals(
                report,
                JsonMapper.shared()
                        .readValue(
                                JsonMapper.shared().writeValueAsBytes(report),
                                RotationReport.class));
    }
}
