package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

/**
 * A request that was refused.
 *
 * @param object {@code Deployment/web}, with the recording's names
 * @param line status and message
 */
record Refusal(String object, String line) {
    /**
     * @param text the message, or a Status that has it
     */
    static String line(int status, String text) {
        String message =
                text.startsWith("{")
                        ? Json.parse(text.getBytes(UTF_8)).path("message").asString("")
                        : text;
        return status + " " + message;
    }
}
