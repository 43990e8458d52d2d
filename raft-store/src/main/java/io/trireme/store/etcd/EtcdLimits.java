package io.trireme.store.etcd;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Transaction;

import java.time.Duration;

/**
 * Bounds of the door; when one is reached the call is refused, nothing grows.
 *
 * @param requestBytesMax the largest write; etcd's 1.5 MiB. Responses of a watch are cut there too,
 *     where a client allows it
 * @param operationsMax operations of a kind in one transaction; etcd's 128
 * @param callsPerConnectionMax calls that one connection may have open
 * @param watchesPerStreamMax watches of one stream; each is a thread
 * @param progressInterval how long a watch that asked for progress is left without a word
 * @param answerBytesMax what all answers to reads of keys that are not sent yet may take together
 */
public record EtcdLimits(
        int requestBytesMax,
        int operationsMax,
        int callsPerConnectionMax,
        int watchesPerStreamMax,
        Duration progressInterval,
        long answerBytesMax) {
    /** With it, and what the log adds, a write fits into an entry. */
    public static final int REQUEST_BYTES_LIMIT = 3 << 20;

    /** Requests up to so many times too large are read, to be refused in etcd's words. */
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

    /** What is larger is cut off by gRPC, in its own words. */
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

    /** Of writes. */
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
