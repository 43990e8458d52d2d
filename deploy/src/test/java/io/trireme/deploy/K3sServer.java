package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.common.ports.FreePorts;
import io.trireme.store.etcd.wire.CompactionRequest;
import io.trireme.store.etcd.wire.DeleteRangeRequest;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.PutRequest;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The files of a k3s server, from OpenSSL, and a real etcd on loopback for a test to fill. */
final class K3sServer implements AutoCloseable {
    /** The service account key was rotated from RSA to EC. */
    private static final String CERTIFICATES =
            """
            set -e; mkdir tls cred; cd tls
            key() { openssl ecparam -name prime256v1 -genkey -noout -out $1.key; }
            for ca in server-ca client-ca request-header-ca; do
              key $ca; openssl req -x509 -key $ca.key -days 90 -subj /CN=k3s-$ca@1 -out $ca.crt
            done
            key client-admin
            openssl req -x509 -key client-admin.key -CA client-ca.crt -CAkey client-ca.key -days 90 \\
              -subj /O=system:masters/CN=system:admin -addext basicConstraints=CA:FALSE -out client-admin.crt
            key service.current; openssl genrsa -traditional -out retired.key 2048
            cat service.current.key retired.key >service.key
            for key in service.current.key retired.key; do openssl pkey -in $key -pubout -outform DER -out $key.der; done
            """;

    final Path directory;
    final String url;

    private final Process etcd;
    private final ManagedChannel channel;

    K3sServer(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        run("bash", "-c", CERTIFICATES);
        var ports = new FreePorts(RandomGenerator.getDefault());
        int port = ports.next();
        String peer = "http://127.0.0.1:" + ports.next();
        url = "http://127.0.0.1:" + port;
        etcd =
                start(
                        "etcd",
                        "--name=k3s",
                        "--data-dir=etcd",
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=k3s=" + peer);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    static byte[] protobuf(String yaml) {
        var object = (ObjectNode) YamlTrees.parse(yaml.getBytes(UTF_8)).value();
        return ObjectMessage.require("io.k8s.api.core.v1." + object.path("kind").asString())
                .write(object);
    }

    /** Returns the new revision. */
    long put(String key, byte[] value) {
        var request =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(value));
        return kv().put(request.build()).getHeader().getRevision();
    }

    /** Returns the new revision. */
    long delete(String key) {
        var request = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        return kv().deleteRange(request.build()).getHeader().getRevision();
    }

    void compact(long revision) {
        var _ =
                kv().compact(
                                CompactionRequest.newBuilder()
                                        .setRevision(revision)
                                        .setPhysical(true)
                                        .build());
    }

    Path saveSnapshot(String name) throws IOException, InterruptedException {
        run("etcdctl", "--endpoints=" + url, "snapshot", "save", name);
        return directory.resolve(name);
    }

    private void run(String... command) throws IOException, InterruptedException {
        int exit = start(command).waitFor();
        assertEquals(0, exit, Files.readString(directory.resolve(command[0] + ".log")));
    }

    private Process start(String... command) {
        try {
            return new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve(command[0] + ".log").toFile())
                    .start();
        } catch (IOException e) {
            throw new AssertionError(
                    command[0] + " is missing; install etcd-server and etcd-client", e);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        etcd.destroyForcibly().onExit().join();
    }
}
