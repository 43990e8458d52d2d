package io.trireme.store.etcd;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Transaction;

import java.time.Duration;

/**
 * The limits of the etcd API. At a limit, calls are rejected.
 *
 * @param requestBytesMax the largest write; etcd's 1.5 MiB. Watch responses are fragmented at this
 *     size if the client allows it
 * @param operationsMax operations of one kind in a transaction; etcd's 128
 * @param callsPerConnectionMax concurrent calls on one connection
 * @param watchesPerStreamMax watches on one stream; each has a thread
 * @param progressInterval the time between progress notifications of an idle watch that requested
 *     them
 * @param answerBytesMax the total size of range responses that are not sent yet
 */
public record EtcdLimits(
        int requestBytesMax,
        int operationsMax,
        int callsPerConnectionMax,
        int watchesPerStreamMax,
        Duration progressInterval,
        long answerBytesMax) {
    /** The highest request limit at which a write, with the log's overhead, fits into an entry. */
    public static final int REQUEST_BYTES_LIMIT = 3 << 20;

    /** Requests up to this multiple of the limit are read, and rejected with etcd's message. */
    private static final int READ_ANYWAY = 8;

    public static final EtcdLimits DEFAULT =
            new EtcdLimits(
                    3 << 19,
                    128,
                    10_000,
                    10_000,
                    Duration.ofMinutes(10),
                    Runtime.getRuntime().maxMemory() / 4);

    public EtcdLimits {
        requireNonNull(progressInterval, "progressInterval");
        if (requestBytesMax < 1
                || requestBytesMax > REQUEST_BYTES_LIMIT
                || operationsMax < 1
                || operationsMax > Transaction.OPERATIONS_MAX
                || callsPerConnectionMax < 1
                || watchesPerStreamMax < 1
                || !progressInterval.isPositive()
                || answerBytesMax < 1) {
            throw new IllegalArgumentException("an etcd API limit is out of range: " + this);
        }
    }

    /** The size above which gRPC itself rejects a message. */
    int messageBytesMax() {
        return READ_ANYWAY * requestBytesMax;
    }

    public EtcdLimits withProgressInterval(Duration interval) {
        return new EtcdLimits(
                requestBytesMax,
                operationsMax,
                callsPerConnectionMax,
                watchesPerStreamMax,
                interval,
                answerBytesMax);
    }

    /** Returns a copy with other limits for writes. */
    public EtcdLimits withRequests(int bytesMax, int operationsMax) {
        return new EtcdLimits(
                bytesMax,
                operationsMax,
                callsPerConnectionMax,
                watchesPerStreamMax,
                progressInterval,
                answerBytesMax);
    }

    public EtcdLimits withAnswerBytesMax(long bytes) {
        return new EtcdLimits(
                requestBytesMax,
                operationsMax,
                callsPerConnectionMax,
                watchesPerStreamMax,
                progressInterval,
                bytes);
    }
}
