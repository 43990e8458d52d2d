package io.trireme.apiserver.routes;

import io.trireme.apiserver.ApiReply;
import io.trireme.serving.TextReply;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;

/** {@code /statusz}: what runs here, and since when, for people (KEP-4827). */
final class StatusPage {
    private static final DateTimeFormatter UNIX_DATE =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss 'UTC' yyyy", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);

    private final InstantSource clock;
    private final Instant started;

    StatusPage(InstantSource clock) {
        this.clock = clock;
        started = clock.instant();
    }

    /**
     * @param paths where else to look
     */
    ApiReply reply(Collection<String> paths) {
        return TextReply.of(
                200,
                """

                apiserver statusz
                Warning: This endpoint is not meant to be machine parseable, has no formatting \
                compatibility guarantees and is for debugging purposes only.

                Started:  %s
                Up:  %s
                Java version:  %s
                Binary version:  %s
                Emulation version:  %s
                Paths:  %s
                """
                        .formatted(
                                UNIX_DATE.format(started),
                                shown(Duration.between(started, clock.instant())),
                                Runtime.version(),
                                VersionDocument.GIT_VERSION.substring(1),
                                VersionDocument.EMULATED,
                                String.join(" ", paths)));
    }

    private static String shown(Duration up) {
        return String.format(
                Locale.ROOT,
                "%d hr %02d min %02d sec",
                up.toHours(),
                up.toMinutesPart(),
                up.toSecondsPart());
    }
}
