package io.trireme.benchmarks.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** A request body that is encoded once. Each request overwrites a number of fixed width in it. */
final class BodyTemplate {
    /** Stands for the number, once in a string of the object. Any positive long fits. */
    static final String NUMBER = "#".repeat(19);

    private final byte[] encoded;
    private final int position;

    BodyTemplate(String json) {
        this.encoded = Protobuf.encode(json);
        this.position = new String(encoded, ISO_8859_1).indexOf(NUMBER);
    }

    /** The number as it stands in a body. */
    static String digits(long number) {
        return "%019d".formatted(number);
    }

    byte[] with(long number) {
        byte[] body = encoded.clone();
        long rest = number;
        for (int i = NUMBER.length() - 1; i >= 0; i--) {
            body[position + i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return body;
    }
}
