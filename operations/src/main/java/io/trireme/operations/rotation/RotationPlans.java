package io.trireme.operations.rotation;

import io.trireme.operations.ClusterState;
import io.trireme.operations.Plan;
import io.trireme.operations.Restarts;
import io.trireme.operations.Step;
import io.trireme.operations.Task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The plans of {@code rotate-ca}, its finish, and {@code rotate-recovery-key}. Pure. */
public final class RotationPlans {
    public static final String KIND = "rotate-ca";

    /** The parameters, which are set to "true". */
    public static final String FINISH = "finish";

    public static final String FORCE = "force";

    /** The action at {@code HOST}. */
    public static final String KUBECONFIG = "ca-renew-kubeconfig";

    static final String PREPARE = "ca-prepare";
    static final String GENERATE = "ca-generate";
    static final String TRUST_BOTH = "ca-trust-both";
    static final String TRUST_OLD = "ca-trust-old";
    static final String PUBLISH = "ca-publish";
    static final String SIGN_NEW = "ca-sign-new";
    static final String SIGN_OLD = "ca-sign-old";
    static final String AWAIT_NODES = "ca-await-nodes";
    static final String BEGIN_COUNTING = "ca-begin-counting";
    static final String CHECK = "ca-check";
    static final String REPLACE_TOKENS = "ca-replace-tokens";
    static final String DROP = "ca-drop";
    static final String FORGET = "ca-forget";
    static final String ARCHIVE = "keys-archive";
    static final String RECOVERY_PREPARE = "recovery-key-prepare";
    static final String RECOVERY_GENERATE = "recovery-key-generate";
    static final String RECOVERY_REPLACE = "recovery-key-replace";
    static final String RECOVERY_AWAIT_ARCHIVE = "recovery-key-await-archive";

    /** An argument: the names of the servers for which the plan was made. */
    static final String SERVERS = "servers";

    /** An argument: the digest of the keys that must be signing. */
    static final String SIGNERS = "signers";

    /**
     * Nodes may follow while these run: all servers have the same files, and after a drop none has
     * a connection to a kubelet with its old certificate.
     */
    static final Set<String> SETTLED = Set.of(AWAIT_NODES, BEGIN_COUNTING, FORGET);

    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(15);

    private final List<String> servers;
    private final List<Step> steps = new ArrayList<>();

    private RotationPlans(ClusterState cluster) {
        this.servers =
                cluster.machines().stream()
                        .filter(ClusterState.Machine::server)
                        .map(ClusterState.Machine::name)
                        .toList();
    }

    static Plan rotate(ClusterState cluster, boolean archive) {
        return new RotationPlans(cluster).rotate(archive);
    }

    static Plan replaceRecoveryKey(ClusterState cluster, boolean archive) {
        return new RotationPlans(cluster).replaceRecoveryKey(archive);
    }

    static boolean isFirstHalf(Plan plan) {
        return plan.steps().getLast().task().action().equals(BEGIN_COUNTING);
    }

    static Plan finish(ClusterState cluster, String signers) {
        return new RotationPlans(cluster).finish(signers);
    }

    /** An undo that must follow a whole phase belongs to the step before that phase. */
    private Plan rotate(boolean archive) {
        forEachServer(name -> checkRunner(name).undoneBy(kubeconfig(name)));
        forEachServer(
                name -> Step.of("check and save the keys of " + name, onServer(name, PREPARE)));
        steps.add(
                Step.of("create new CAs and a new service account key", inCluster(GENERATE))
                        .undoneBy(inCluster(PUBLISH)));
        forEachServer(name ->
                Step.of("trust the old and the new keys on " + name, onServer(name, TRUST_BOTH))
                        .undoneBy(onServer(name, TRUST_OLD)));
        if (archive) {
            steps.add(Step.of("copy the new keys to the off-site archive", inCluster(ARCHIVE)));
        }
        steps.add(
                Step.of("publish both CAs to the pods", inCluster(PUBLISH))
                        .undoneBy(inCluster(AWAIT_NODES)));
        forEachServer(name ->
                Step.of(
                                "sign with the new keys, and reissue the certificates of " + name,
                                onServer(name, SIGN_NEW))
                        .undoneBy(onServer(name, SIGN_OLD)));
        forEachServer(name -> Step.of("renew the admin kubeconfig of " + name, kubeconfig(name)));
        steps.add(
                Step.of(
                        "wait for the nodes to renew their certificates and tokens",
                        inCluster(AWAIT_NODES)));
        steps.add(Step.of("begin to record who uses the old keys", inCluster(BEGIN_COUNTING)));
        return new Plan(
                KIND,
                "CA rotation",
                steps,
                List.of(
                        "Nothing restarts. Old certificates and tokens stay valid until `rotate-ca finish`.",
                        "Nodes that are off are skipped, and follow when they return."));
    }

    private Plan finish(String signers) {
        forEachServer(RotationPlans::checkRunner);
        forEachServer(name ->
                Step.of(
                        "check that " + name + " uses the new keys",
                        Task.of(Task.Place.SERVER, name, CHECK, Map.of(SIGNERS, signers))));
        steps.add(
                Step.of(
                                "reissue the tokens in Secrets, and revoke old join tokens",
                                inCluster(REPLACE_TOKENS))
                        .withoutReturn());
        forEachServer(name -> Step.of("drop the old keys on " + name, onServer(name, DROP)));
        steps.add(Step.of("publish only the new CA to the pods", inCluster(PUBLISH)));
        forEachServer(name -> Step.of("renew the admin kubeconfig of " + name, kubeconfig(name)));
        forEachServer(name ->
                Step.of(
                        "restart " + name + ", which closes its open connections",
                        Restarts.ofServer(name)));
        steps.add(Step.of("wait for the nodes to drop the old CA", inCluster(AWAIT_NODES)));
        steps.add(Step.of("delete the rotation's records", inCluster(FORGET)));
        return new Plan(
                KIND,
                "finish of the CA rotation",
                steps,
                List.of(
                        "Every certificate and token of the old keys is rejected afterwards, also of other CAs in the bundles.",
                        "Restart the DaemonSets of CNI plugins first: some keep a token on each node that is used only when a pod starts, so no list shows it.",
                        "Take a backup afterwards: the secrets beside older ones hold the old CAs."));
    }

    /** There is no undo, because the old key may have leaked. */
    private Plan replaceRecoveryKey(boolean archive) {
        forEachServer(name ->
                Step.of(
                        "check that " + name + " can take a new key",
                        onServer(name, RECOVERY_PREPARE)));
        if (archive) {
            steps.add(Step.of("check that the off-site archive takes uploads", inCluster(ARCHIVE)));
        }
        steps.add(Step.of("create a new recovery key", inCluster(RECOVERY_GENERATE)));
        forEachServer(name ->
                Step.of("replace the recovery key of " + name, onServer(name, RECOVERY_REPLACE))
                        .withoutReturn());
        if (archive) {
            steps.add(
                    Step.of(
                            "wait until the new key opens the off-site archive",
                            inCluster(RECOVERY_AWAIT_ARCHIVE)));
        }
        return new Plan(
                RecoveryKeyRotation.KIND,
                "rotation of the recovery key",
                steps,
                List.of(
                        "Afterwards, copy recovery.key from a server's pki-dir to a safe place: later backups need it.",
                        "The old key stays beside it, and opens the earlier backups. Nothing restarts."));
    }

    /** A machine without a runner declines this before anything has changed. */
    private static Step checkRunner(String name) {
        return Step.of("check that " + name + " can run tasks on its machine", kubeconfig(name));
    }

    private void forEachServer(Function<String, Step> step) {
        servers.stream().map(step).forEach(steps::add);
    }

    private Task inCluster(String action) {
        return Task.of(Task.Place.CLUSTER, "", action, Map.of(SERVERS, String.join(",", servers)))
                .withTimeout(LONG_TIMEOUT);
    }

    private static Task onServer(String name, String action) {
        return Task.of(Task.Place.SERVER, name, action, Map.of());
    }

    private static Task kubeconfig(String name) {
        return Task.of(
                Task.Place.HOST, name, KUBECONFIG, Map.of(Task.MANUAL_WAY, ServerSteps.MANUAL_WAY));
    }
}
