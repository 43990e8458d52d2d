package io.trireme.api.kinds.pod;

import com.google.re2j.Pattern;

/** The default {@code imagePullPolicy}. */
final class PullPolicy {
    private static final String LABEL = "[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?";
    private static final String HOST =
            "(" + LABEL + "(\\." + LABEL + ")*|\\[[a-fA-F0-9:]+\\])(:[0-9]+)?";
    private static final String COMPONENT = "[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*";

    /** A valid reference whose tag is {@code latest}, or that has neither tag nor digest. */
    private static final Pattern LATEST =
            Pattern.compile(
                    "("
                            + HOST
                            + "/)?"
                            + COMPONENT
                            + "(/"
                            + COMPONENT
                            + ")*"
                            + "(:latest(@sha(256:[a-f0-9]{64}|384:[a-f0-9]{96}|512:[a-f0-9]{128}))?)?");

    private PullPolicy() {}

    /** An image that may move is pulled each time. One that cannot be parsed is not. */
    static String of(String image) {
        // Most images have another tag, and the pattern is slow.
        boolean pinned =
                image.lastIndexOf(':') > image.lastIndexOf('/') && !image.contains(":latest");
        return !pinned && LATEST.matches(image) ? "Always" : "IfNotPresent";
    }
}
