package io.trireme.deploy;

import static io.trireme.deploy.K3sServer.protobuf;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.SslContexts;
import io.trireme.api.text.Sha256;
import io.trireme.common.pem.Pem;
import io.trireme.config.ServerConfig;
import io.trireme.server.Server;
import io.trireme.store.etcd.KeyDownload;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManager;

/** Imports from a real etcd, with k3s' files. A nightly test has a real kube-apiserver's values. */
@Timeout(180)
final class ImportIT {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final byte[] AES_KEY = "k".repeat(32).getBytes(UTF_8);
    private static final String PASSWORD = "Y29ycmVjdC1ob3JzZQ==";
    private static final int CONFIG_MAPS = 150;

    @TempDir private static Path old;
    private static K3sServer k3s;
    private static byte[] snapshot;
    private static long revision;

    @TempDir private Path machine;
    private CommandRun command = new CommandRun();

    @BeforeAll
    static void fill() throws Exception {
        k3s = new K3sServer(old);
        Files.writeString(
                old.resolve("cred/encryption-config.json"),
                """
                {"kind":"EncryptionConfiguration","apiVersion":"apiserver.config.k8s.io/v1","resources":[{"resources":["secrets"],
                "providers":[{"aescbc":{"keys":[{"name":"aescbckey","secret":"%s"}]}},{"identity":{}}]}]}\
                """
                        .formatted(Base64.getEncoder().encodeToString(AES_KEY)));
        put("namespaces/default", "Namespace", "name: default", "status: {phase: Active}");
        put(
                "serviceaccounts/default/app",
                "ServiceAccount",
                "name: app, namespace: default, uid: app-uid",
                "");
        put(
                "services/specs/default/kubernetes",
                "Service",
                "name: kubernetes, namespace: default",
                "spec: {clusterIP: 10.43.0.1, ports: [{port: 443}]}");
        put("ranges/serviceips", "RangeAllocation", "", "range: 10.43.0.0/16");
        put(
                "minions/one",
                "Node",
                "name: one, finalizers: [wrangler.cattle.io/node, example.com/keep]",
                "spec: {podCIDRs: [10.42.0.0/24]}\nstatus: {nodeInfo: {kubeletVersion: v1.36.9+k3s1}}");
        put("events/default/one.1", "Event", "name: one.1, namespace: default", "reason: Started");
        put(
                "configmaps/kube-system/kube-root-ca.crt",
                "ConfigMap",
                "name: kube-root-ca.crt, namespace: kube-system",
                "data: {ca.crt: %s}"
                        .formatted(
                                JSON.writeValueAsString(
                                        Files.readString(old.resolve("tls/server-ca.crt")))));
        putServerWithPodSecurity();
        k3s.put("/bootstrap/0123456789ab", new byte[] {1});
        k3s.put(
                "/registry/secrets/default/password",
                encrypt(
                        protobuf(
                                "{apiVersion: v1, kind: Secret, metadata: {name: password, namespace: default}, data: {a: '%s'}}"
                                        .formatted(PASSWORD))));
        for (int i = 0; i < CONFIG_MAPS; i++) {
            putConfigMap("map-" + i, "first".repeat(i * 10));
        }
        k3s.compact(k3s.delete("/registry/configmaps/default/map-0"));
        k3s.delete("/registry/configmaps/default/map-1");
        k3s.delete("/registry/configmaps/default/map-2");
        putConfigMap("map-2", "again");
        revision = putConfigMap("map-3", "second");
        snapshot = Files.readAllBytes(k3s.saveSnapshot("snapshot"));
    }

    private static void putServerWithPodSecurity() throws IOException {
        Files.writeString(
                old.resolve("psa.yaml"),
                """
                apiVersion: apiserver.config.k8s.io/v1
                kind: AdmissionConfiguration
                plugins:
                - name: PodSecurity
                  configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, defaults: {enforce: baseline}}\
                """);
        put(
                "minions/server",
                "Node",
                """
                name: server, annotations: {k3s.io/node-args: '["server","--kube-apiserver-arg","admission-control-config-file=/var/lib/rancher/k3s/server/psa.yaml"]'}\
                """,
                "");
    }

    @AfterAll
    static void stop() {
        k3s.close();
    }

    private static long put(String key, String kind, String metadata, String rest) {
        String yaml =
                "apiVersion: v1\nkind: %s\nmetadata: {%s}\n%s".formatted(kind, metadata, rest);
        return k3s.put("/registry/" + key, protobuf(yaml));
    }

    private static long putConfigMap(String name, String value) {
        return put(
                "configmaps/default/" + name,
                "ConfigMap",
                "name: %s, namespace: default, uid: uid-%s".formatted(name, name),
                "data: {a: '%s'}".formatted(value));
    }

    private static byte[] encrypt(byte[] plain) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(AES_KEY, "AES"),
                new IvParameterSpec(new byte[16]));
        var stored = new ByteArrayOutputStream();
        stored.writeBytes("k8s:enc:aescbc:v1:aescbckey:".getBytes(UTF_8));
        stored.writeBytes(cipher.getIV());
        stored.writeBytes(cipher.doFinal(plain));
        return stored.toByteArray();
    }

    private static byte[] zip(byte[] content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("on-demand-one-1700000000"));
            zip.write(content);
        }
        return bytes.toByteArray();
    }

    private String file(byte[] content) throws IOException {
        return Files.write(machine.resolve("source"), content).toString();
    }

    private String[] arguments(String source, String... options) {
        return Stream.concat(
                        Stream.of(
                                "import",
                                source,
                                "--old-pki=" + old + "/tls",
                                "--to=" + machine + "/files"),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private JsonNode dryRun(String source) throws IOException {
        command = new CommandRun();
        assertEquals(
                0, command.run(arguments(source, "--dry-run", "-o=json")), command.err::toString);
        assertNothingCreated();
        return JSON.readTree(command.out.toString());
    }

    private void assertRejected(String sentence, String source, String... options)
            throws IOException {
        command = new CommandRun();
        command.assertSaid(78, sentence, arguments(source, options));
        assertNothingCreated();
    }

    private void assertNothingCreated() throws IOException {
        try (var files = Files.list(machine)) {
            assertEquals(List.of(), files.filter(file -> !file.endsWith("source")).toList());
        }
    }

    @Test
    void zippedSnapshotBecomesAClusterThatAcceptsTheOldCredentials() throws Exception {
        byte[] zipped = zip(snapshot);
        assertEquals(0, command.run(arguments(file(zipped))), command.err::toString);
        assertArrayEquals(zipped, Files.readAllBytes(machine.resolve("source")));
        assertFalse(
                Files.readString(machine.resolve("files/backup"), ISO_8859_1).contains(PASSWORD));
        Path directory = machine.resolve("cluster");
        assertEquals(
                0,
                command.run(
                        "backup",
                        "restore",
                        machine + "/files/backup",
                        "--recovery-key=" + machine + "/files/recovery.key",
                        "--dir=" + directory,
                        "--servers=1",
                        "--nodes=0",
                        "--port=0"),
                command.err::toString);

        var config = ServerConfig.load(directory.resolve("server-1/server.yaml"), List.of());
        KeyManager[] certificate =
                SslContexts.presenting(
                        Pem.certificates(tls("client-admin.crt")),
                        Pem.privateKey(tls("client-admin.key")));
        String api = "https://" + config.apiBind() + "/api/v1/";
        try (var _ = Server.open(config, InstantSource.system(), new SecureRandom());
                var admin = client(certificate);
                var pod = client()) {
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() ->
                            get(admin, "https://" + config.apiBind() + "/readyz").equals("ok"));
            assertObjects(admin, api);
            assertPodSecurityIsEnforced(admin, api);
            for (String token :
                    List.of(
                            token("service.current.key", "ES256", "SHA256withECDSAinP1363Format"),
                            token("retired.key", "RS256", "SHA256withRSA"))) {
                String reply = get(pod, api + "secrets", "Authorization", "Bearer " + token);
                assertTrue(reply.contains("system:serviceaccount:default:app"), reply);
            }
        }
    }

    private static void assertObjects(HttpClient admin, String api) throws Exception {
        String objects = api + "namespaces/default/";
        JsonNode maps =
                JSON.readTree(
                        get(
                                admin,
                                objects
                                        + "configmaps?fieldSelector=metadata.name!=kube-root-ca.crt"));
        assertEquals(CONFIG_MAPS - 2, maps.path("items").size());
        assertTrue(Long.parseLong(maps.at("/metadata/resourceVersion").asString()) > revision);
        JsonNode map = JSON.readTree(get(admin, objects + "configmaps/map-3"));
        assertEquals("second", map.at("/data/a").asString());
        assertEquals("uid-map-3", map.at("/metadata/uid").asString());
        assertEquals(Long.toString(revision), map.at("/metadata/resourceVersion").asString());
        assertEquals(
                PASSWORD,
                JSON.readTree(get(admin, objects + "secrets/password")).at("/data/a").asString());
        assertEquals(
                "Started",
                JSON.readTree(get(admin, objects + "events/one.1")).path("reason").asString());
        assertEquals(
                "[\"example.com/keep\"]",
                JSON.readTree(get(admin, api + "nodes/one")).at("/metadata/finalizers").toString());
    }

    private static void assertPodSecurityIsEnforced(HttpClient admin, String api) throws Exception {
        String pod =
                """
                {"metadata":{"name":"a"},"spec":{"hostPID":true,"serviceAccountName":"app","containers":[{"name":"a","image":"a"}]}}\
                """;
        var create =
                HttpRequest.newBuilder(URI.create(api + "namespaces/default/pods"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(pod));
        String reply = admin.send(create.build(), HttpResponse.BodyHandlers.ofString()).body();
        assertTrue(reply.contains("violates PodSecurity"), reply);
    }

    private static byte[] tls(String name) throws IOException {
        return Files.readAllBytes(old.resolve("tls").resolve(name));
    }

    private static HttpClient client(KeyManager... certificate) throws IOException {
        var trust = SslContexts.trusting(Pem.certificates(tls("server-ca.crt")));
        return HttpClient.newBuilder().sslContext(SslContexts.of(trust, certificate)).build();
    }

    private static String get(HttpClient client, String url, String... header) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url));
        if (header.length > 0) {
            request.headers(header);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    /** A token with k3s' issuer and audiences. */
    private static String token(String key, String algorithm, String signature) throws Exception {
        var base64 = Base64.getUrlEncoder().withoutPadding();
        String id = base64.encodeToString(Sha256.of(tls(key + ".der")));
        String header = JSON.createObjectNode().put("alg", algorithm).put("kid", id).toString();
        String claims =
                """
                {"iss":"%1$s","aud":["%1$s","k3s"],"sub":"system:serviceaccount:default:app","iat":1,"nbf":1,"exp":9999999999,
                "kubernetes.io":{"namespace":"default","serviceaccount":{"name":"app","uid":"app-uid"}}}\
                """
                        .formatted("https://kubernetes.default.svc.cluster.local");
        String text =
                base64.encodeToString(header.getBytes(UTF_8))
                        + "."
                        + base64.encodeToString(claims.getBytes(UTF_8));
        var signer = Signature.getInstance(signature);
        signer.initSign(Pem.privateKey(tls(key)));
        signer.update(text.getBytes(UTF_8));
        return text + "." + base64.encodeToString(signer.sign());
    }

    @Test
    void runningEtcdAndAFileWithoutChecksumGiveTheSameObjects() throws IOException {
        JsonNode expected = dryRun(file(snapshot));
        assertEquals(revision, expected.path("revision").asLong());
        assertEquals(CONFIG_MAPS - 1, expected.at("/objects/configmaps").asInt());
        assertEquals(expected.path("objects"), dryRun(k3s.url).path("objects"));

        JsonNode bare = dryRun(file(Arrays.copyOf(snapshot, snapshot.length - 32)));
        assertEquals(expected.path("objects"), bare.path("objects"));
        assertTrue(bare.path("warnings").toString().contains("has no checksum"));
    }

    @Test
    void runningEtcdIsReadAtOneRevisionInPagesThatFit() throws IOException {
        var address =
                new InetSocketAddress(
                        InetAddress.ofLiteral("127.0.0.1"), URI.create(k3s.url).getPort());
        List<String> large = Stream.iterate(10, i -> i + 1).limit(18).map(i -> "/z/" + i).toList();
        large.forEach(key -> k3s.put(key, new byte[1 << 20]));
        var seen = new ArrayList<String>();
        try {
            KeyDownload.forEach(
                    address,
                    Optional.empty(),
                    entry -> {
                        if (seen.isEmpty()) {
                            large.forEach(k3s::delete);
                        }
                        seen.add(entry.key().toUtf8());
                    });
        } finally {
            large.forEach(k3s::delete);
        }
        assertEquals(large, seen.stream().filter(key -> key.startsWith("/z/")).toList());

        var compacted =
                assertThrows(
                        IOException.class,
                        () ->
                                KeyDownload.forEach(
                                        address,
                                        Optional.empty(),
                                        entry -> {
                                            if (entry.key().toUtf8().startsWith("/bootstrap/")) {
                                                k3s.compact(
                                                        k3s.put("compact_rev_key", new byte[1]));
                                            }
                                        }));
        assertTrue(
                compacted.getMessage().contains("has been compacted; try again"),
                compacted::getMessage);
    }

    @Test
    void unreadableValuesAreListedAndNeedConsent() throws IOException {
        var keys =
                List.of(
                        "/registry/secrets/default/kms",
                        "/registry/secrets/default/other",
                        "/calico/\u001b[2J");
        k3s.put(keys.get(0), "k8s:enc:kms:v2:vault:sealed".getBytes(UTF_8));
        k3s.put(keys.get(1), "k8s:enc:aesgcm:v1:lost:sealed".getBytes(UTF_8));
        k3s.put(keys.get(2), new byte[1]);
        try {
            assertRejected("3 of the keys, fields or settings cannot be imported", k3s.url);
            for (String line :
                    List.of("KMS plugin vault", "aesgcm key lost", keys.get(0), "/calico/?[2J")) {
                assertTrue(command.out.toString().contains(line), command.out::toString);
            }
            assertEquals(0, command.run(arguments(k3s.url, "--allow-loss")), command.err::toString);
            command.assertSaid(78, "already exists", arguments(k3s.url, "--allow-loss"));
        } finally {
            keys.forEach(k3s::delete);
        }
    }

    @Test
    void laterKubernetesNeedsConsent() throws IOException {
        put(
                "minions/two",
                "Node",
                "name: two",
                "status: {nodeInfo: {kubeletVersion: v1.99.0+k3s1}}");
        try {
            assertRejected("--allow-loss", k3s.url);
            assertTrue(
                    command.out.toString().contains("nodes run v1.99.0+k3s1"),
                    command.out::toString);
        } finally {
            k3s.delete("/registry/minions/two");
        }
    }

    @Test
    void cutAlteredAndWrongFilesCreateNothing() throws IOException {
        byte[] altered = snapshot.clone();
        altered[altered.length / 2] ^= 1;
        byte[] zipped = zip(snapshot);
        assertRejected("does not match its checksum", file(altered));
        assertRejected("does not match its checksum", file(zip(altered)));
        assertRejected("is truncated", file(Arrays.copyOf(snapshot, snapshot.length - 1)));
        assertRejected("is truncated", file(Arrays.copyOf(snapshot, 1 << 17)));
        assertRejected("is truncated", file(Arrays.copyOf(zipped, zipped.length - 30)));
        assertRejected("is not an etcd snapshot", file(new byte[0]));
        assertRejected("is not an etcd snapshot", file(tls("server-ca.crt")));
        assertRejected("--cluster-init", file("SQLite format 3\0".getBytes(UTF_8)));
        assertRejected("is a Trireme backup", file("TRIREME-BACKUP\r\n".getBytes(UTF_8)));
        assertRejected("is a directory", old.toString());
        assertRejected("there is no file", machine + "/none");
        assertRejected("is not the URL of one etcd member", k3s.url + "," + k3s.url);
    }

    @Test
    void damagedPagesOfAFileWithoutChecksumAreDetected() throws IOException {
        // The id, flags and count of each page, and the first element's position.
        for (int offset : new int[] {0, 8, 11, 23}) {
            byte[] damaged = Arrays.copyOf(snapshot, snapshot.length - 32);
            for (int page = 1 << 17; page < damaged.length; page += 4096) {
                damaged[page + offset] ^= 0x70;
            }
            assertRejected("is damaged", file(damaged));
        }
    }

    @Test
    void wrongCertificatesAndSettingsCreateNothing(@TempDir Path other) throws IOException {
        String source = file(snapshot);
        assertRejected("does not begin with 10.43.0.1", source, "--set=service-cidr=10.96.0.0/16");
        assertRejected("a Node has the pod range", source, "--set=cluster-cidr=10.244.0.0/16");
        assertRejected("no-such-key", source, "--set=no-such-key=1");

        String[] withOther = {"import", source, "--dry-run", "--old-pki=" + other};
        command.assertSaid(78, "has neither ca.crt", withOther);
        try (var files = Files.list(old.resolve("tls"))) {
            for (Path file : files.toList()) {
                Files.copy(file, other.resolve(file.getFileName()));
            }
        }
        Files.write(other.resolve("server-ca.key"), tls("client-ca.key"));
        command.assertSaid(78, "server-ca.key is not the key of", withOther);
        Files.write(other.resolve("server-ca.crt"), tls("client-ca.crt"));
        command.assertSaid(78, "belongs to another cluster", withOther);
    }
}
