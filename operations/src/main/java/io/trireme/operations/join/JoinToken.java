package io.trireme.operations.join;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The token of {@code trireme join}: {@code ID.SECRET.CA-HASH}, and for a server also {@code
 * .PROOF}. {@link #toString} hides the secret parts.
 */
public record JoinToken(BootstrapToken bootstrap, CaHash caHash, Optional<String> serverProof) {
    private static final Pattern FORMAT =
            Pattern.compile(
                    "([a-z0-9]{6})\\.([a-z0-9]{16})\\.([0-9a-f]{64})(?:\\.([0-9a-f]{32}))?");

    /**
     * Ignores surrounding white space.
     *
     * @throws ConfigException if the text is not a join token
     */
    public static JoinToken parse(String text) {
        var parts = FORMAT.matcher(text.strip());
        if (!parts.matches()) {
            throw new ConfigException(
                    "the token is malformed or incomplete; copy all of it from the output of `trireme init`, `trireme token create --server` or `trireme token create --worker`");
        }
        return new JoinToken(
                new BootstrapToken(parts.group(1), parts.group(2)),
                new CaHash(parts.group(3)),
                Optional.ofNullable(parts.group(4)));
    }

    /** The whole token, including its secret parts. */
    public String text() {
        return bootstrap.text() + "." + caHash.hex() + serverProof.map("."::concat).orElse("");
    }

    /** The command line that joins a machine with this token. */
    public String command(HostPort server) {
        String address = server.toString();
        return "trireme join %s --token %s%s"
                .formatted(
                        address.contains("[") ? "'" + address + "'" : address,
                        text(),
                        serverProof.isPresent() ? "" : " --worker");
    }

    @Override
    public String toString() {
        return bootstrap.toString();
    }
}
