import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Downloads and verifies a file where there is only a JDK. Arguments: URL, SHA-256, file. */
final class Download {
    private static final int TIMEOUT_MILLIS = 60_000;

    void main(String[] args) throws NoSuchAlgorithmException {
        try {
            var connection = URI.create(args[0]).toURL().openConnection();
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (var in = connection.getInputStream()) {
                byte[] content = in.readAllBytes();
                byte[] digest = MessageDigest.getInstance("SHA-256").digest(content);
                if (!HexFormat.of().formatHex(digest).equals(args[1])) {
                    throw new IOException("the checksum is wrong");
                }
                Files.write(Path.of(args[2]), content);
            }
        } catch (IOException e) {
            System.err.println("cannot download " + args[0] + ": " + e);
            System.exit(1);
        }
    }
}
