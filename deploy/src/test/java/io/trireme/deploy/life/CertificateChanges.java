package io.trireme.deploy.life;

import com.google.common.io.MoreFiles;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.Credential;
import io.trireme.config.wait.Wait;
import io.trireme.operations.certificates.CertificateRoutes;
import io.trireme.operations.rotation.RotationPlans;

import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The rotation of the CAs, its finish and the renewal of certificates, with the credentials that
 * must work or fail afterwards.
 */
final class CertificateChanges implements Feature {
    private final World world;
    private final Rolling rolling;

    /** The admin certificates of the current history, and whether a finish has revoked each. */
    private final Map<Credential, Boolean> revoked = new LinkedHashMap<>();

    private int losses;
    private boolean finishing;

    CertificateChanges(World world, Rolling rolling) {
        this.world = world;
        this.rolling = rolling;
    }

    @Override
    public List<Step> steps() {
        return List.of(
                rolling.step(
                        StepTypes.ROTATE_CA,
                        CertificateChanges::trust,
                        _ -> prepare(false),
                        _ -> rotate()),
                rolling.step(
                        StepTypes.ROTATE_CA_FINISH,
                        CertificateChanges::trust,
                        _ -> prepare(true),
                        _ -> finish()),
                new SimpleStep(StepTypes.RENEW_CERTIFICATES, this::renew));
    }

    private void prepare(boolean open) throws IOException, InterruptedException {
        recordCredential();
        if (awaitsFinish() != open) {
            world.administrator().run("rotate-ca beforehand", open ? this::rotate : this::finish);
            SimulatedRound.settle(world).forEach(world::observe);
            if (awaitsFinish() != open) {
                world.observe(
                        new Observation.Unrecovered("a healthy cluster did not rotate its CAs"));
            }
            recordCredential();
        }
    }

    private void rotate() throws IOException, InterruptedException {
        rolling.operate(RotationPlans.KIND, Map.of());
    }

    private void finish() throws IOException, InterruptedException {
        rolling.operate(RotationPlans.KIND, Map.of(RotationPlans.FINISH, "true"));
    }

    @Override
    public void begin(Round round) {
        finishing = round.find(StepTypes.ROTATE_CA_FINISH).isPresent();
    }

    @Override
    public void repair() {
        // A server that has lost only the finish must drop the old keys by itself.
        if (finishing
                && losses == world.possibleLosses()
                && world.servers().stream()
                                .map(one -> issuer(one.apiCredential()))
                                .distinct()
                                .count()
                        == 1) {
            return;
        }
        // One that has lost a whole rotation must get the new keys from the others.
        if (!finishing
                && losses == world.possibleLosses()
                && rolling.hasFinished(StepTypes.ROTATE_CA)) {
            return;
        }
        rolling.remedy(
                "cas-differ",
                () -> {
                    rolling.operate(RotationPlans.KIND, Map.of(RotationPlans.FORCE, "true"));
                    finish();
                });
    }

    private void renew(StepContext context) {
        Machine machine = world.machine(context.targets().getFirst());
        world.administrator()
                .type(
                        context,
                        () ->
                                world.administrator()
                                        .client(machine)
                                        .send(AdminClient.emptyPost(CertificateRoutes.RENEW)));
    }

    /** By the status, so that a finish which leaves an old CA trusted is found. */
    private boolean awaitsFinish() {
        return rolling.reports("ca-rotation-unfinished");
    }

    private static String trust(ServerProcess server) {
        return Stream.of(server.apiCredential(), server.peerCredential())
                .map(one ->
                        issuer(one)
                                + " of "
                                + one.cas().stream()
                                        .map(X509Certificate::getSubjectX500Principal)
                                        .toList())
                .toList()
                .toString();
    }

    private static String issuer(Credential credential) {
        return credential.chain().getFirst().getIssuerX500Principal().getName();
    }

    private static Credential admin(Machine machine) throws IOException {
        var files = ClusterPki.admin(machine.pkiDir());
        return Credential.read(
                new ServerConfig.Shown(files.ca(), files.certificate(), files.key()));
    }

    private void recordCredential() throws IOException {
        if (losses != world.possibleLosses()) {
            losses = world.possibleLosses();
            revoked.clear();
        }
        Credential current = admin(world.members().getFirst());
        revoked.putIfAbsent(current, false);
        if (!awaitsFinish()) {
            revoked.replaceAll((one, was) -> was || !issuer(one).equals(issuer(current)));
        }
    }

    @Override
    public List<OperationResult> results() throws IOException {
        boolean tidy =
                world.servers().stream()
                        .noneMatch(one -> Files.exists(CaFiles.rotationFile(one.config())));
        return List.of(
                new OperationResult("the CAs", tidy, rolling.read(CertificateChanges::trust)),
                new OperationResult(
                        "the service account key",
                        true,
                        rolling.read(one -> one.certificates().keys().trust(false).tokenKeyId())));
    }

    @Override
    public void observe() throws IOException, InterruptedException {
        recordCredential();
        for (ServerProcess server : world.servers()) {
            revoked.forEach((one, isRevoked) ->
                    world.observe(
                            new Observation.CredentialUse(
                                    "admin certificate from " + issuer(one),
                                    server.name(),
                                    isRevoked,
                                    Https.accepts(server.apiCredential(), one))));
            for (ServerProcess other : world.servers()) {
                world.observe(
                        new Observation.CredentialUse(
                                "admin.crt of " + other.name(),
                                server.name(),
                                false,
                                Https.accepts(server.apiCredential(), admin(other.machine()))));
                world.observe(
                        new Observation.CredentialUse(
                                "peer certificate of " + other.name(),
                                server.name(),
                                false,
                                Https.accepts(server.peerCredential(), other.peerCredential())));
            }
            var copies =
                    Wait.upTo(Duration.ofSeconds(90))
                            .every(Duration.ofSeconds(5))
                            .poll(
                                    () ->
                                            MoreFiles.listFiles(server.machine().pkiDir()).stream()
                                                    .map(file -> file.getFileName().toString())
                                                    .filter(name ->
                                                            name.matches(".*\\.key\\..*new"))
                                                    .toList(),
                                    List::isEmpty);
            world.observe(
                    new Observation.Usage(
                            "stray copies of keys on " + server.name() + " " + copies,
                            0,
                            0,
                            copies.size()));
        }
    }
}
