package io.trireme.protection.history;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.protection.archive.ChangeHistory;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The time that a server's archive covers.
 *
 * @param gaps the periods whose changes are missing
 */
public record Coverage(Instant since, List<Gap> gaps) {
    /** A period whose changes are missing. */
    public record Gap(Instant from, Instant to) {}

    /**
     * @throws ApiStatusException 503 if the archive is empty
     */
    static Coverage of(List<ChangeHistory.Span> spans) {
        if (spans.isEmpty()) {
            throw new ApiStatusException(
                    ApiStatus.unavailable("this server's archive holds nothing yet"));
        }
        return new Coverage(
                spans.getFirst().firstTime(),
                IntStream.range(1, spans.size())
                        .mapToObj(
                                i -> new Gap(spans.get(i - 1).lastTime(), spans.get(i).firstTime()))
                        .toList());
    }

    String describe() {
        return "the archive begins at "
                + since.truncatedTo(ChronoUnit.SECONDS)
                + (gaps.isEmpty() ? "" : " and has gaps");
    }
}
