package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CertificateCheck;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.Issued;
import io.trireme.machine.install.LocalProblems;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.certificates.KubeconfigWatch;
import io.trireme.operations.join.KubeconfigText;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The files of an installed server that is down, after a year or a wrong clock. */
final class ExpiredCredentialsTest {
    @TempDir private Path etc;
    private final CommandRun command = new CommandRun();
    private final Instant now = Instant.now();
    private ServerConfig config;
    private Path kubeconfig;
    private String option;

    @BeforeEach
    void installAYearAgo() throws IOException {
        var pki = ClusterPki.openOrCreate(etc.resolve("pki"), day(-366));
        pki.issueServer("s", List.of());
        var admin = pki.issueAdmin();
        kubeconfig =
                Files.writeString(
                        etc.resolve("admin.kubeconfig"),
                        new KubeconfigText("https://127.0.0.1:1", Files.readAllBytes(admin.ca()))
                                .withCertificate(
                                        "kubernetes-admin",
                                        Files.readAllBytes(admin.certificate()),
                                        Files.readAllBytes(admin.key())));
        Path file =
                Files.writeString(
                        etc.resolve("server.yaml"),
                        "{name: s, cluster-id: c, data-dir: %1$s/data, pki-dir: %1$s/pki, members: {s: '127.0.0.1:2'}, api-bind: '127.0.0.1:1'}"
                                .formatted(etc));
        config = ServerConfig.load(file, List.of());
        option = "--config=" + file;
    }

    private Instant day(int day) {
        return now.plus(Duration.ofDays(day));
    }

    private void assertBothStatusCommandsSay(String text) {
        for (String[] arguments :
                List.of(
                        new String[] {"status", option},
                        new String[] {"certificates", "status", option})) {
            var run = new CommandRun();
            var _ = run.run(arguments);
            assertTrue(
                    run.out.toString().contains("warning: " + text),
                    () -> run.out + "\n" + run.err);
        }
    }

    @Test
    void expiredKubeconfigIsReportedAndRenewed() {
        CertificateRotation.renewDue(config, day(-100));
        assertEquals(List.of(), new LocalProblems(config).warnings(day(-32)));
        assertTrue(
                new LocalProblems(config)
                        .warnings(day(-30))
                        .getFirst()
                        .startsWith(kubeconfig + " expires at"));
        assertBothStatusCommandsSay(kubeconfig + " expired at");

        assertEquals(0, command.run("certificates", "renew", option), command.err::toString);

        assertEquals(List.of(), new LocalProblems(config).warnings(day(300)));
    }

    @Test
    void certificateFromTheFutureIsReportedAndIssuedAgain() throws IOException {
        CertificateRotation.renewDue(config, day(400));
        assertBothStatusCommandsSay(config.apiCertificate() + " is not valid before");

        ClusterPki.issueMachine(config.pkiDir(), "s", List.of(), now);

        assertEquals(Optional.empty(), Issued.read(config.apiCertificate()).findInvalidity(now));
    }

    @Test
    void clockBeyondTheCaIsAFailureThatSystemdRetries() {
        var thrown =
                assertThrows(
                        IOException.class,
                        () ->
                                CertificateCheck.require(
                                        config.clientCa(),
                                        config.apiCertificate(),
                                        config.apiKey(),
                                        day(20_000)));

        assertTrue(thrown.getMessage().contains("correct the clock"), thrown::getMessage);
    }

    @Test
    void serverStartsTheRunnerAFewTimesForAnOutdatedKubeconfig() throws IOException {
        var started = new ArrayList<String>();
        var watch = new KubeconfigWatch(config, started::add, () -> now);
        // Days of the certificate and of the kubeconfig, and the starts so far.
        for (int[] state : new int[][] {{-9, -8, 0}, {-7, -8, 3}, {-7, -6, 3}, {-5, 400, 6}}) {
            Files.setLastModifiedTime(etc.resolve("pki/admin.crt"), FileTime.from(day(state[0])));
            Files.setLastModifiedTime(kubeconfig, FileTime.from(day(state[1])));
            for (int second = 0; second < 100; second++) {
                watch.observe(Optional.empty(), false);
            }
            assertEquals(state[2], started.size());
        }
    }
}
