package io.trireme.deploy.training;

import com.google.protobuf.ByteString;

import io.trireme.apiserver.metrics.SummingRegistry;
import io.trireme.common.ports.FreePorts;
import io.trireme.config.wait.Wait;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.etcd.EtcdClients;
import io.trireme.store.etcd.EtcdTls;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.PutRequest;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.config.StoreConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The loads of the store that a single server does not get from the Kubernetes API. */
public final class StoreTraining {
    /** Set by {@code build/train} for the server that it records. */
    public static final String SECONDS_VARIABLE = "TRIREME_TRAINING_SECONDS";

    private static final Logger log = LoggerFactory.getLogger(StoreTraining.class);
    private static final int MEMBERS = 3;
    private static final int MANY_CLIENTS = 24;
    private static final int KEYS = 1_000;
    private static final byte[] VALUE = new byte[256];

    private StoreTraining() {}

    private interface Round {
        void run(int client, String key);
    }

    /** Starts {@link #replicate} on a thread that ends by itself. */
    public static void startReplicating(StoreConfig own, Duration length) {
        Thread.ofVirtual()
                .name("store-training")
                .start(() -> {
                    try {
                        replicate(own, length);
                    } catch (IOException | InterruptedException | RuntimeException e) {
                        log.atWarn().setCause(e).log("the training of replication failed");
                    }
                });
    }

    /**
     * Loads a group of three members in this process, which so runs a leader's and a follower's
     * code.
     *
     * @param own a server's member on loopback; the group has its certificate, and directories
     *     beside it
     * @return the number of rounds, each a write and a read
     */
    static long replicate(StoreConfig own, Duration length)
            throws IOException, InterruptedException {
        var ports = new FreePorts(RandomGenerator.getDefault());
        var peers = new TreeMap<String, InetSocketAddress>();
        for (int i = 0; i < MEMBERS; i++) {
            peers.put(
                    "training-" + i,
                    new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), ports.next()));
        }
        var members = new ArrayList<RatisStore>();
        try {
            for (String id : peers.keySet()) {
                var config =
                        new StoreConfig(
                                "training",
                                id,
                                peers,
                                own.dataFolder().resolveSibling(id),
                                own.tls());
                members.add(RatisStore.open(config.with(own.upkeep()), new SummingRegistry()));
            }
            Wait.upTo(Duration.ofMinutes(1))
                    .until(
                            "a leader",
                            () ->
                                    members.stream()
                                            .allMatch(one -> one.status().leader().isPresent()));
            return run(
                    length,
                    (client, key) -> {
                        var member = members.get(Math.floorMod(key.hashCode(), MEMBERS));
                        var _ = member.commit(Transaction.put(Bytes.utf8(key), Bytes.wrap(VALUE)));
                        var _ = member.currentRevision();
                    });
        } finally {
            members.forEach(RatisStore::close);
        }
    }

    /** Puts and reads through a server's etcd API, and returns the number of rounds. */
    public static long callEtcd(InetSocketAddress address, EtcdTls tls, Duration length)
            throws IOException, InterruptedException {
        var channel = EtcdClients.connect(address, tls);
        try {
            return run(
                    length,
                    (client, name) -> {
                        var etcd = KVGrpc.newBlockingStub(channel);
                        // Only some clients send a deadline.
                        etcd =
                                client % 2 == 0
                                        ? etcd.withDeadlineAfter(Duration.ofMinutes(1))
                                        : etcd;
                        var key = ByteString.copyFromUtf8(name);
                        var _ =
                                etcd.put(
                                        PutRequest.newBuilder()
                                                .setKey(key)
                                                .setValue(ByteString.copyFrom(VALUE))
                                                .build());
                        var _ = etcd.range(RangeRequest.newBuilder().setKey(key).build());
                    });
        } finally {
            channel.shutdownNow();
        }
    }

    /** One client runs for half of the time, and then many, whose writes share entries. */
    private static long run(Duration length, Round round) throws IOException, InterruptedException {
        var rounds = new AtomicLong();
        for (int count : new int[] {1, MANY_CLIENTS}) {
            long end = System.nanoTime() + length.toNanos() / 2;
            Stream<Callable<Void>> clients =
                    IntStream.range(0, count)
                            .mapToObj(client ->
                                    () -> {
                                        do {
                                            round.run(
                                                    client,
                                                    "/training/" + rounds.incrementAndGet() % KEYS);
                                        } while (System.nanoTime() - end < 0);
                                        return null;
                                    });
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                TrainingLoad.awaitAll(threads.invokeAll(clients.toList()));
            }
        }
        return rounds.get();
    }
}
