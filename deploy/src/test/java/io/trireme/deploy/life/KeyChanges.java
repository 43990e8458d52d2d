package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.runtime.Work;
import io.trireme.operations.rotation.RecoveryKeyRotation;
import io.trireme.protection.encryption.SecretsRoutes;
import io.trireme.protection.encryption.SecretsStatus;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The rotations of the data key, the encryption key and the recovery key. */
final class KeyChanges implements Feature {
    private final World world;
    private final Rolling rolling;
    private long generationBefore;
    private int losses;
    private boolean rotated;

    KeyChanges(World world, Rolling rolling) {
        this.world = world;
        this.rolling = rolling;
    }

    @Override
    public void begin(Round round) {
        rotated = false;
        losses = world.possibleLosses();
    }

    @Override
    public List<Step> steps() {
        return List.of(
                rotation(StepTypes.ROTATE_SECRETS, () -> rotate("")),
                rotation(StepTypes.ROTATE_ENCRYPTION_KEY, () -> rotate(distributeKey())),
                rolling.step(
                        StepTypes.ROTATE_RECOVERY_KEY,
                        KeyChanges::recoveryKey,
                        _ -> {},
                        _ -> rolling.operate(RecoveryKeyRotation.KIND, Map.of())));
    }

    private Step rotation(StepType type, Work command) {
        return new SimpleStep(
                type,
                _ -> generationBefore = Administrator.retry(this::status).generation(),
                context -> rotated = world.administrator().type(context, command) || rotated,
                _ -> {});
    }

    private String distributeKey() throws IOException, InterruptedException {
        var key = EncryptionKey.generate();
        for (Machine machine : world.members()) {
            post(world.administrator().client(machine), SecretsRoutes.KEYS, key.base64());
        }
        return key.id();
    }

    private void rotate(String keyId) throws IOException, InterruptedException {
        post(world.administrator().client(), SecretsRoutes.ROTATE, keyId);
        Wait.upTo(Duration.ofSeconds(20))
                .every(Duration.ofSeconds(1))
                .until(
                        "the rotation",
                        () ->
                                Administrator.retry(this::status).progress()
                                        == SecretsStatus.Progress.done);
    }

    private static void post(AdminClient client, String path, String body)
            throws IOException, InterruptedException {
        var _ =
                client.send(
                        new ApiCall(
                                "POST",
                                path,
                                new TreeMap<>(),
                                body.getBytes(StandardCharsets.UTF_8)));
    }

    private SecretsStatus status() throws IOException, InterruptedException {
        return world.administrator().client().get(SecretsRoutes.STATUS, SecretsStatus.class);
    }

    @Override
    public void repair() throws IOException {
        rolling.remedy(
                "recovery-keys-differ", () -> rolling.operate(RecoveryKeyRotation.KIND, Map.of()));
        for (Machine machine : world.members()) {
            if (rolling.wentBack()
                    && machine.serverUnit()
                            .findFailure()
                            .toString()
                            .contains("copy that file from another server")) {
                for (Machine other : world.members()) {
                    EncryptionKey.addAll(
                            EncryptionKey.file(machine.pkiDir()),
                            EncryptionKey.readAll(EncryptionKey.file(other.pkiDir())));
                }
                machine.serverUnit().start();
            }
        }
    }

    private static String recoveryKey(ServerProcess server) throws IOException {
        return RecoveryKeys.findCurrent(server.machine().pkiDir()).orElseThrow().id();
    }

    @Override
    public List<OperationResult> results() throws IOException, InterruptedException {
        SecretsStatus status = status();
        boolean done =
                status.encrypted()
                        && status.progress() == SecretsStatus.Progress.done
                        && (!rotated
                                || losses != world.possibleLosses()
                                || status.generation() > generationBefore)
                        && status.keys().size() == 1
                        && status.undecryptable().isEmpty();
        return List.of(
                new OperationResult("the encryption " + status, done, Map.of()),
                new OperationResult(
                        "the recovery key", true, rolling.read(KeyChanges::recoveryKey)));
    }
}
