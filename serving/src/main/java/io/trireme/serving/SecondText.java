package io.trireme.serving;

import java.time.Instant;
import java.util.function.Function;

/** Times in whole seconds as text, made once for all who ask within one. Any thread may ask. */
public final class SecondText {
    private final Function<Instant, String> form;
    private volatile Made last;

    private record Made(long second, String text) {}

    /**
     * @param form gives the same for all times of one second
     */
    public SecondText(Function<Instant, String> form) {
        this.form = form;
        last = made(Instant.EPOCH);
    }

    public String of(Instant time) {
        var known = last;
        if (known.second() != time.getEpochSecond()) {
            known = made(time);
            last = known;
        }
        return known.text();
    }

    private Made made(Instant time) {
        return new Made(time.getEpochSecond(), form.apply(time));
    }
}
