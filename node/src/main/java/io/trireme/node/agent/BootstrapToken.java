package io.trireme.node.agent;

import java.security.SecureRandom;

/** A Kubernetes bootstrap token, {@code ID.SECRET}. {@link #toString} hides the secret. */
public record BootstrapToken(String id, String secret) {
    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789";

    /**
     * @throws AgentConfigException if a part is malformed
     */
    public BootstrapToken {
        if (!id.matches("[a-z0-9]{6}") || !secret.matches("[a-z0-9]{16}")) {
            throw new AgentConfigException(
                    "the bootstrap token is malformed: expected ID.SECRET, with 6 and 16 lowercase"
                            + " letters or digits");
        }
    }

    /** Ignores surrounding white space. */
    public static BootstrapToken parse(String text) {
        String[] parts = text.strip().split("\\.", 2);
        return new BootstrapToken(parts[0], parts.length == 2 ? parts[1] : "");
    }

    public static BootstrapToken generate(SecureRandom random) {
        return new BootstrapToken(randomText(random, 6), randomText(random, 16));
    }

    private static String randomText(SecureRandom random, int length) {
        var text = new StringBuilder();
        random.ints(length, 0, ALPHABET.length()).forEach(i -> text.append(ALPHABET.charAt(i)));
        return text.toString();
    }

    /** The whole token, including its secret. */
    public String text() {
        return id + "." + secret;
    }

    @Override
    public String toString() {
        return id + ".****************";
    }
}
