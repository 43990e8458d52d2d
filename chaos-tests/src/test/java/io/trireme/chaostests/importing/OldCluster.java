package io.trireme.chaostests.importing;

import static org.awaitility.Awaitility.await;

import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.common.ports.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A real etcd, kube-apiserver and kube-controller-manager on loopback, with kubeadm's files. There
 * are no webhooks, aggregated APIs or node addresses, so they call only each other.
 */
public final class OldCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static final String CERTIFICATES =
            """
            set -e; cd "$1"; mkdir -p pki/etcd; cd pki
            ca() { openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj "/CN=$2" -keyout $1.key -out $1.crt; }
            issue() { openssl req -x509 -newkey rsa:2048 -nodes -days 30 -CA $1.crt -CAkey $1.key -subj "$3" \\
              -addext basicConstraints=CA:FALSE ${4:+-addext subjectAltName=$4} -keyout $2.key -out $2.crt; }
            ca ca kubernetes; ca front-proxy-ca front-proxy-ca; ca etcd/ca etcd-ca
            issue ca apiserver /CN=kube-apiserver IP:127.0.0.1,DNS:kubernetes.default.svc.shop.test,DNS:api.shop.test
            issue ca admin /O=system:masters/CN=kubernetes-super-admin
            issue ca kubelet /O=system:nodes/CN=system:node:old-1
            issue etcd/ca etcd/server /CN=etcd IP:127.0.0.1
            issue etcd/ca apiserver-etcd-client /CN=kube-apiserver-etcd-client
            openssl genrsa -traditional -out sa.key 2048; openssl rsa -in sa.key -pubout -out sa.pub
            """;

    private static final String ENCRYPTION =
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
              - resources: [secrets]
                providers: [{aescbc: {keys: [{name: one, secret: %1$s}]}}]
              - resources: [configmaps]
                providers: [{aesgcm: {keys: [{name: two, secret: %1$s}]}}]
              - resources: [widgets.example.com]
                providers: [{secretbox: {keys: [{name: three, secret: %1$s}]}}]
            """
                    .formatted("k".repeat(42) + "A=");

    final Path directory;
    final int apiPort;
    final String etcdUrl;

    private final String peerUrl;
    private final Map<String, Process> processes = new LinkedHashMap<>();

    public OldCluster(Path directory) throws IOException {
        var ports = new FreePorts(RandomGenerator.getDefault());
        this.directory = directory;
        this.apiPort = ports.next();
        this.etcdUrl = "https://127.0.0.1:" + ports.next();
        this.peerUrl = "http://127.0.0.1:" + ports.next();
    }

    public void start() throws IOException, InterruptedException {
        run(List.of("bash", "-c", CERTIFICATES, "-", directory.toString()));
        Files.writeString(directory.resolve("encryption.yaml"), ENCRYPTION);
        start(
                words(
                        """
                        etcd --name=old --data-dir=etcd --listen-client-urls=%1$s --advertise-client-urls=%1$s
                        --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s --initial-cluster=old=%2$s
                        --client-cert-auth --trusted-ca-file=pki/etcd/ca.crt
                        --cert-file=pki/etcd/server.crt --key-file=pki/etcd/server.key\
                        """
                                .formatted(etcdUrl, peerUrl)));
        start(apiServerCommand());
        Kubectl admin = kubectl("admin");
        await().atMost(LIMIT).until(() -> admin.run("get", "--raw=/readyz").success());
        start(controllerManagerCommand());
    }

    List<String> apiServerCommand() {
        return words(
                """
                kube-apiserver --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=%d
                --endpoint-reconciler-type=none --etcd-servers=%s --etcd-cafile=pki/etcd/ca.crt
                --etcd-certfile=pki/apiserver-etcd-client.crt --etcd-keyfile=pki/apiserver-etcd-client.key
                --tls-cert-file=pki/apiserver.crt --tls-private-key-file=pki/apiserver.key
                --client-ca-file=pki/ca.crt --requestheader-client-ca-file=pki/front-proxy-ca.crt
                --authorization-mode=Node,RBAC --encryption-provider-config=encryption.yaml
                --service-account-issuer=https://issuer.shop.test --service-account-key-file=pki/sa.pub
                --service-account-signing-key-file=pki/sa.key --service-cluster-ip-range=10.96.0.0/12\
                """
                        .formatted(apiPort, etcdUrl));
    }

    /** Nodes have no kubelet here, so their lifecycle controller is off. */
    List<String> controllerManagerCommand() {
        return words(
                """
                kube-controller-manager --kubeconfig=admin.conf --secure-port=0 --bind-address=127.0.0.1
                --controllers=*,-node-lifecycle-controller --root-ca-file=pki/ca.crt
                --service-account-private-key-file=pki/sa.key --allocate-node-cidrs=true
                --cluster-cidr=10.200.0.0/16 --node-cidr-mask-size=25\
                """);
    }

    /** A kubectl with a client certificate of the old CA. */
    public Kubectl kubectl(String user) throws IOException {
        return kubectl(
                user, "client-certificate: pki/%1$s.crt, client-key: pki/%1$s.key".formatted(user));
    }

    Kubectl kubectl(String user, String credentials) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve(user + ".conf"),
                        """
                        apiVersion: v1
                        kind: Config
                        current-context: old
                        clusters: [{name: old, cluster: {server: "https://127.0.0.1:%d", certificate-authority: pki/ca.crt}}]
                        users: [{name: old, user: {%s}}]
                        contexts: [{name: old, context: {cluster: old, user: old, namespace: shop}}]
                        """
                                .formatted(apiPort, credentials));
        return Kubectl.of(file, directory);
    }

    public Path saveSnapshot() throws IOException, InterruptedException {
        Path file = directory.resolve("snapshot.db");
        Path pki = directory.resolve("pki");
        run(
                List.of(
                        "etcdctl",
                        "--endpoints=" + etcdUrl,
                        "--cacert=" + pki.resolve("etcd/ca.crt"),
                        "--cert=" + pki.resolve("apiserver-etcd-client.crt"),
                        "--key=" + pki.resolve("apiserver-etcd-client.key"),
                        "snapshot",
                        "save",
                        file.toString()));
        return file;
    }

    private static void run(List<String> command) throws IOException, InterruptedException {
        try (var running = RunningCommand.start(command, Map.of(), "")) {
            running.await(LIMIT).requireSuccess();
        }
    }

    private static List<String> words(String text) {
        return Stream.of(text.split("\\s+", -1)).toList();
    }

    private void start(List<String> command) {
        String program = command.getFirst();
        var builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(program + ".log").toFile());
        try {
            processes.put(program, builder.start());
        } catch (IOException e) {
            throw new AssertionError(
                    program + " is missing; install etcd and conda-forge's kubernetes-server", e);
        }
    }

    void stop(String program) {
        processes.remove(program).destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        new ArrayList<>(processes.keySet()).reversed().forEach(this::stop);
    }
}
