package io.trireme.benchmarks.etcd;

import com.google.protobuf.Empty;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.api.HttpLimits;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.LatencyHistogram;
import io.trireme.benchmarks.load.PhaseResult;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What no store on this machine can pass: how often its disk keeps an appended page, and how many
 * calls that do nothing one core answers over gRPC and TLS, in etcd's server and in Trireme's. It
 * also measures the {@link HttpLimits}. Arguments: {@code seconds=} of each (10), {@code folder=}
 * on the disk to measure.
 */
public final class MachineLimits {
    private static final int PAGE_BYTES = 4096;
    private static final int CLIENTS = 1_000;

    /** gRPC's own question to a server; an empty one asks for all of it. */
    private static final MethodDescriptor<Empty, Empty> CHECK =
            MethodDescriptor.<Empty, Empty>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
                    .build();

    private final PrintStream out;
    private final Duration length;

    private MachineLimits(PrintStream out, Duration length) {
        this.out = out;
        this.length = length;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, Map.of("seconds", "10"));
        var limits = new MachineLimits(System.out, Duration.ofSeconds(given.count("seconds")));
        Path parent = given.folder();
        limits.out.println("Machine: " + Machine.describe());
        RunFolder.use(parent, limits.out, places -> limits.flushes(places.folder()));
        RunFolder.use(
                parent,
                limits.out,
                places -> HttpLimits.measure(places.pki(), limits.length, limits.out));
        for (SystemUnderTest contender : SystemUnderTest.values()) {
            RunFolder.use(parent, limits.out, places -> limits.calls(contender, places));
        }
    }

    private void flushes(Path folder) throws IOException {
        var latencies = new LatencyHistogram();
        var page = ByteBuffer.allocateDirect(PAGE_BYTES);
        try (var file =
                FileChannel.open(
                        folder.resolve("pages"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE)) {
            long end = System.nanoTime() + length.toNanos();
            for (long began = System.nanoTime(); began < end; began = System.nanoTime()) {
                file.write(page.clear());
                file.force(false);
                latencies.add(System.nanoTime() - began);
            }
        }
        print("fdatasync of an appended page", result(latencies), "");
    }

    private PhaseResult result(LatencyHistogram latencies) {
        return PhaseResult.of(latencies, length.toNanos() / 1e9, 0);
    }

    private void calls(SystemUnderTest contender, MemberPlaces places)
            throws IOException, InterruptedException {
        try (var processes = MemberProcesses.start(contender, places);
                var connections = new EtcdConnections(places)) {
            String member = connections.awaitLeader(processes, MemberProcesses.START_LIMIT);
            ClosedLoop.Call check = check(connections.to(member));
            ClosedLoop.warmUp(CLIENTS, length.multipliedBy(2), check);
            ProcessHandle process = ProcessHandle.of(processes.pid(member)).orElseThrow();
            Duration before = cpu(process);
            PhaseResult result = ClosedLoop.run(CLIENTS, Duration.ZERO, length, check);
            double micros =
                    cpu(process).minus(before).toNanos()
                            / 1e3
                            / (result.perSecond() * length.toSeconds());
            print(
                    "empty gRPC calls to " + contender.title,
                    result,
                    String.format(
                            Locale.ROOT,
                            "; %.0f µs of its processor time each, so one core answers %,.0f/s",
                            micros,
                            1e6 / micros));
        }
    }

    private static ClosedLoop.Call check(List<ManagedChannel> channels) {
        return (client, end) ->
                ClientCalls.asyncUnaryCall(
                        channels.get(client % channels.size())
                                .newCall(CHECK, CallOptions.DEFAULT.withWaitForReady()),
                        Empty.getDefaultInstance(),
                        Answers.observer(_ -> {}, end));
    }

    private static Duration cpu(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    private void print(String what, PhaseResult result, String more) {
        out.printf(
                Locale.ROOT,
                "%s: %,.0f/s, p50 %.2f ms, p99 %.2f ms%s%n",
                what,
                result.perSecond(),
                result.p50Millis(),
                result.p99Millis(),
                more);
    }
}
