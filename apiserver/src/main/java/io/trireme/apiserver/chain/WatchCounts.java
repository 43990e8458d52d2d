package io.trireme.apiserver.chain;

/**
 * The open watches and streams that count against {@link RequestLimits#watchesMax}.
 *
 * @param limit applies to each of the two counts
 */
public record WatchCounts(int ofNodes, int ofOthers, int limit) {}
