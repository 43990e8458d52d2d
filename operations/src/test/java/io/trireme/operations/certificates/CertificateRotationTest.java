package io.trireme.operations.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.Credential;
import io.trireme.config.pki.Issued;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

final class CertificateRotationTest {
    private static final Instant CREATED = Instant.parse("2026-11-24T12:00:00Z");

    @TempDir private static Path template;
    @TempDir private Path pki;
    private ServerConfig config;
    private CertificateRotation rotation;
    private Instant now = CREATED;
    private final List<Credential> used = new ArrayList<>();

    @BeforeAll
    static void issue() throws IOException {
        var cluster = ClusterPki.openOrCreate(template, CREATED);
        cluster.issueServer("s", List.of("192.0.2.11", "api.example.org"));
        cluster.issueEtcdClient();
    }

    @BeforeEach
    void open() throws IOException {
        try (var files = Files.list(template)) {
            for (Path file : files.toList()) {
                Files.copy(file, pki.resolve(file.getFileName()));
            }
        }
        Path file =
                Files.writeString(
                        pki.resolve("server.yaml"),
                        """
                        name: s
                        cluster-id: test
                        data-dir: /nowhere
                        pki-dir: %s
                        members: {s: "192.0.2.11:2380"}
                        api-bind: 192.0.2.11:6443
                        etcd-bind: 127.0.0.1:2379
                        """
                                .formatted(pki));
        config = ServerConfig.load(file, List.of());
        rotation = CertificateRotation.open(config, () -> now);
        rotation.onChange(
                config.raftCertificate(),
                (chain, key, cas) -> used.add(new Credential(chain, key, cas)));
    }

    private void runOnDay(int day) {
        now = CREATED.plus(Duration.ofDays(day));
        rotation.poll();
    }

    private Credential raftFiles() throws IOException {
        return Credential.read(config.certificates().get(1));
    }

    private void assertExpiresOnDay(String file, int day) {
        String text =
                PrometheusText.of(
                        new LabelledMetrics(), new MetricRegistry(), List.of(rotation.metrics()));
        String line =
                "\ntrireme_certificate_expiration_timestamp_seconds{file=\"%s\"} %d\n"
                        .formatted(file, CREATED.plus(Duration.ofDays(day)).getEpochSecond());
        assertTrue(text.contains(line), text);
    }

    @Test
    void certificateFromAClockThatWasBrieflyAheadIsReplacedAtOnce() throws IOException {
        runOnDay(1);
        for (var renewal : CertificateRenewal.of(config)) {
            var _ = renewal.renew(List.of(), now.plus(Duration.ofDays(8)));
        }

        rotation.poll();
        rotation.poll();

        assertEquals(Optional.empty(), rotation.reload());
        assertExpiresOnDay("s-apiserver.crt", 366);
    }

    @Test
    void certificateIsKeptForTwoThirdsOfItsLifetime() {
        runOnDay(243);

        assertEquals(List.of(), used);
        assertExpiresOnDay("s-apiserver.crt", 365);
        assertExpiresOnDay("raft-ca.crt", 3650);
    }

    @ParameterizedTest
    @ValueSource(ints = {244, 400})
    void renewalHasANewKeyAndTheSameNamesAndUsages(int day) throws Exception {
        Credential old = raftFiles();

        runOnDay(day);

        assertEquals(List.of(raftFiles()), used);
        X509Certificate renewed = used.getFirst().chain().getFirst();
        X509Certificate before = old.chain().getFirst();
        assertNotEquals(old.key(), used.getFirst().key());
        assertEquals(before.getSubjectX500Principal(), renewed.getSubjectX500Principal());
        assertEquals(
                List.copyOf(before.getSubjectAlternativeNames()),
                List.copyOf(renewed.getSubjectAlternativeNames()));
        assertEquals(before.getExtendedKeyUsage(), renewed.getExtendedKeyUsage());
        for (String name : List.of("raft", "apiserver", "etcd", "kubelet-client", "front-proxy")) {
            assertExpiresOnDay("s-" + name + ".crt", day + 365);
        }
        assertEquals(
                now.plus(Duration.ofDays(365)),
                Issued.read(pki.resolve("etcd-client.crt")).expires());
    }

    @Test
    void certificateWithoutItsCaKeyIsReportedThirtyDaysBeforeItExpires() throws IOException {
        Files.delete(pki.resolve("raft-ca.key"));
        var expiry = (CertificateExpiry) rotation.metrics();

        runOnDay(334);
        assertEquals(Set.of(), expiry.soon(now).keySet());
        runOnDay(336);
        assertEquals(Set.of("s-raft.crt"), expiry.soon(now).keySet());
    }

    @Test
    void halfCopiedPairIsRejectedUntilItIsComplete() throws IOException {
        CertificateRenewal.of(config).get(1).renew(List.of(), now);
        String certificate = Files.readString(config.raftCertificate());

        Files.copy(
                template.resolve("s-raft.crt"),
                config.raftCertificate(),
                StandardCopyOption.REPLACE_EXISTING);
        rotation.reload();
        Files.writeString(config.raftCertificate(), certificate + certificate.substring(0, 200));
        rotation.reload();
        assertEquals(List.of(), used);

        Files.writeString(config.raftCertificate(), certificate);
        rotation.reload();
        assertEquals(List.of(raftFiles()), used);
    }

    @Test
    void certificateOfAnotherCaIsNeitherLoadedNorRenewed() throws IOException {
        Files.copy(
                config.etcdCertificate(),
                config.raftCertificate(),
                StandardCopyOption.REPLACE_EXISTING);
        Files.copy(config.etcdKey(), config.raftKey(), StandardCopyOption.REPLACE_EXISTING);
        Credential foreign = raftFiles();

        runOnDay(300);

        assertEquals(List.of(), used);
        assertEquals(foreign, raftFiles());
    }

    @Test
    void raftCaBundleIsReloaded() throws IOException {
        Files.writeString(
                config.raftCa(), Files.readString(config.etcdCa()), StandardOpenOption.APPEND);

        rotation.reload();

        assertEquals(2, used.getFirst().cas().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverKilledDuringAReplacementStartsAgain(boolean keyReplaced) throws IOException {
        Credential old = raftFiles();
        CertificateRenewal.of(config).get(1).renew(List.of(), now);
        Credential renewed = raftFiles();
        Path staged = Files.move(config.raftCertificate(), pki.resolve("s-raft.crt.next"));
        Files.copy(template.resolve("s-raft.crt"), config.raftCertificate());
        if (!keyReplaced) {
            Files.copy(
                    template.resolve("s-raft.key"),
                    config.raftKey(),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        CertificateRotation.renewDue(config, now);

        assertEquals(keyReplaced ? renewed : old, raftFiles());
        assertFalse(Files.exists(staged));
    }

    @Test
    void certificatesFromTheFutureAreReplacedAtTheNextPoll() throws IOException {
        runOnDay(400);

        runOnDay(1);

        assertEquals(raftFiles(), used.getLast());
        assertExpiresOnDay("s-apiserver.crt", 366);
    }

    @Test
    void configuredNameIsAddedOnceAndOthersStay() throws IOException {
        var named =
                ServerConfig.load(
                        pki.resolve("server.yaml"),
                        List.of("--tls-san=new.example.org,2001:db8::1"));

        CertificateRotation.renewDue(named, now);
        String first = Files.readString(config.apiCertificate());
        CertificateRotation.renewDue(named, now);

        assertEquals(first, Files.readString(config.apiCertificate()));
        for (String name : List.of("api.example.org", "new.example.org", "2001:db8::1")) {
            assertTrue(Issued.read(config.apiCertificate()).covers(name), name);
        }
    }

    @Test
    void nodesCannotGetACertificateForAnAddedName() {
        rotation.addNames(
                ServerConfig.load(
                        pki.resolve("server.yaml"), List.of("--tls-san=new.example.org")));

        assertTrue(
                rotation.keys()
                        .findSigner()
                        .orElseThrow()
                        .apiServerHosts()
                        .contains("new.example.org"));
    }

    @Test
    void nameCannotBeAddedWithoutTheCaKey() throws IOException {
        Files.delete(pki.resolve("ca.key"));
        var named =
                ServerConfig.load(
                        pki.resolve("server.yaml"),
                        List.of("--tls-san=api.example.org,new.example.org"));

        var thrown =
                assertThrows(ConfigException.class, new ApiCertificateNames(named)::requireAddable);

        assertTrue(thrown.getMessage().contains("--server s=new.example.org`"), thrown::getMessage);
    }

    @Test
    void keyThatAKilledWriterLeftIsDeletedOnceItIsOld() throws IOException {
        Path left =
                Files.setLastModifiedTime(
                        Files.createFile(pki.resolve("ca.key.1289278463724404728.new")),
                        FileTime.from(now));
        Path operators =
                Files.setLastModifiedTime(
                        Files.createFile(pki.resolve("ca.key.20261124120000.new")),
                        FileTime.from(now));
        rotation.poll();
        assertTrue(Files.exists(left));

        now = now.plusSeconds(60);
        rotation.poll();

        assertTrue(Files.notExists(left));
        assertTrue(Files.exists(operators));
    }
}
