package io.trireme.controllers.accounttoken;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.trireme.api.pod.Timestamps;

import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Which tokens to take away from those that nobody asked for by hand: first they are marked, which
 * ends them but can be undone, and a year later they are deleted (KEP-2799).
 *
 * @param mark to be labelled with today's date
 */
record LegacyTokenPlan(List<Secret> mark, List<Secret> delete) {
    static final String LAST_USED = "kubernetes.io/legacy-token-last-used";
    static final String INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";

    private static final Period UNUSED_MAX = Period.ofDays(365);

    /**
     * @param trackedSince the day since which API servers note when a token is used
     * @param accountOf the account that a token is for
     * @param mounted whether a pod uses a Secret
     */
    static LegacyTokenPlan of(
            LocalDate trackedSince,
            List<Secret> secrets,
            Function<Secret, Optional<ServiceAccount>> accountOf,
            Predicate<Secret> mounted,
            Instant now) {
        LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
        LocalDate limit = today.minus(UNUSED_MAX);
        List<Secret> mark = new ArrayList<>();
        List<Secret> delete = new ArrayList<>();
        // The first day was not tracked from its beginning.
        if (!trackedSince.plusDays(1).isAfter(limit)) {
            for (Secret secret : secrets) {
                if (isUnused(secret, limit)
                        && isGenerated(secret, accountOf)
                        && !mounted.test(secret)) {
                    Optional<LocalDate> invalid = date(label(secret, INVALID_SINCE));
                    if (invalid.isEmpty()) {
                        mark.add(secret);
                    } else if (invalid.get().isBefore(limit)) {
                        delete.add(secret);
                    }
                }
            }
        }
        return new LegacyTokenPlan(mark, delete);
    }

    /** What cannot be read is left alone. */
    private static boolean isUnused(Secret secret, LocalDate limit) {
        boolean old =
                Timestamps.parse(secret.getMetadata().getCreationTimestamp())
                        .map(made -> LocalDate.ofInstant(made, ZoneOffset.UTC))
                        .filter(made -> made.isBefore(limit))
                        .isPresent();
        String used = label(secret, LAST_USED);
        return old
                && secret.getMetadata().getDeletionTimestamp() == null
                && (used.isEmpty() || date(used).filter(day -> day.isBefore(limit)).isPresent());
    }

    /** Only tokens that were made for every account stand in its list. */
    private static boolean isGenerated(
            Secret secret, Function<Secret, Optional<ServiceAccount>> accountOf) {
        return accountOf
                .apply(secret)
                .filter(account -> TokenSecrets.isReferenced(secret, account))
                .isPresent();
    }

    private static String label(Secret secret, String name) {
        var labels = secret.getMetadata().getLabels();
        return labels == null ? "" : labels.getOrDefault(name, "");
    }

    /** The day that a text of the form 2026-01-31 means; empty if it means none. */
    static Optional<LocalDate> date(String text) {
        try {
            return Optional.of(LocalDate.parse(text));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
