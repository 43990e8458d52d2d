package io.trireme.chaos.report;

/**
 * The workload's requests, counted by outcome.
 *
 * @param acknowledged writes that the cluster confirmed
 * @param rejected writes that had no effect
 * @param unknown writes without a response, which may or may not have been applied
 * @param reads successful reads
 * @param lost acknowledged writes that were missing afterwards
 * @param stale reads that missed a write acknowledged before they began
 */
public record Operations(
        long acknowledged, long rejected, long unknown, long reads, long lost, long stale) {
    public static final Operations NONE = new Operations(0, 0, 0, 0, 0, 0);

    public Operations plus(Operations other) {
        return new Operations(
                acknowledged + other.acknowledged,
                rejected + other.rejected,
                unknown + other.unknown,
                reads + other.reads,
                lost + other.lost,
                stale + other.stale);
    }
}
