package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.client.ApiCall;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The history that a node follows, as its data directory records it.
 *
 * @param replaced the ids of the clusters that the node has left, newest first
 */
record FollowedHistory(Position position, String clusterId, List<String> replaced) {
    static final String FILE = "history";
    private static final int REPLACED_MAX = 32;

    static FollowedHistory of(TimelineReport report) {
        return new FollowedHistory(report.position(), report.clusterId(), List.of());
    }

    static FollowedHistory parse(byte[] file) {
        var lines =
                new String(file, UTF_8)
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .toList();
        Position position =
                (lines.size() < 2 ? Optional.<Position>empty() : Position.parse(lines.getFirst()))
                        .orElseThrow(
                                () -> new IllegalArgumentException("no position and cluster id"));
        return new FollowedHistory(position, lines.get(1), lines.subList(2, lines.size()));
    }

    byte[] bytes() {
        return Stream.concat(Stream.of(position.text(), clusterId), replaced.stream())
                .collect(Collectors.joining("\n", "", "\n"))
                .getBytes(UTF_8);
    }

    FollowedHistory moveTo(TimelineReport report) {
        return new FollowedHistory(
                report.position(),
                report.clusterId(),
                Stream.concat(Stream.of(clusterId), replaced.stream())
                        .filter(id -> !id.equals(report.clusterId()))
                        .limit(REPLACED_MAX)
                        .toList());
    }

    /** The request whose report {@link #relationOf} reads. */
    ApiCall comparison() {
        return ApiCall.get(
                TimelineReport.PATH + "?" + TimelineReport.PARAMETER + "=" + position.text());
    }

    /**
     * Two restores of one cluster each count as the other's replacement, so the node's own order
     * decides.
     */
    Relation relationOf(TimelineReport report) {
        return replaced.contains(report.clusterId()) && !report.ancestors().contains(clusterId)
                ? Relation.SUPERSEDED
                : report.relation().orElse(Relation.UNKNOWN);
    }
}
