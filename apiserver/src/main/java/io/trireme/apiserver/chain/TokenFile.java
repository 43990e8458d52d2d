package io.trireme.apiserver.chain;

import io.trireme.api.text.Sha256;
import io.trireme.apiserver.User;
import io.trireme.common.text.TextFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Bearer tokens from a file of lines {@code token,user,uid,"group1,group2"}; the groups may be
 * absent. Tokens are kept as digests, so that finding one takes as long whatever was sent.
 *
 * <p>A duplicate token and unquoted groups are read as Kubernetes reads them, with a warning. An
 * error would stop a server in an upgrade, and another reading would change a user's permissions.
 */
public final class TokenFile {
    private static final Logger log = LoggerFactory.getLogger(TokenFile.class);

    private final Map<String, User> usersByDigest;

    private TokenFile(Map<String, User> usersByDigest) {
        this.usersByDigest = usersByDigest;
    }

    /** Knows no token. */
    public static TokenFile empty() {
        return new TokenFile(Map.of());
    }

    /**
     * @throws IOException unreadable, or a line is wrong; the message names the line, never a token
     */
    public static TokenFile read(Path file) throws IOException {
        return parse(
                TextFiles.read(file).lines().toList(),
                problem ->
                        log.atWarn()
                                .addKeyValue("file", file)
                                .addKeyValue("problem", problem)
                                .log("token file has a questionable line"));
    }

    static TokenFile parse(List<String> lines, Consumer<String> warnings) throws IOException {
        var users = new HashMap<String, User>();
        var lineByDigest = new HashMap<String, Integer>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1).strip();
            var columns = columns(line);
            if (line.startsWith("#") || columns.stream().allMatch(String::isEmpty)) {
                continue;
            }
            if (columns.size() < 3 || columns.get(0).isEmpty() || columns.get(1).isEmpty()) {
                throw new IOException(
                        "line "
                                + number
                                + " of the token file must be token,user,uid[,\"group1,group2\"]");
            }
            // A spreadsheet's header must not make the word "token" a credential.
            if (columns.get(0).equalsIgnoreCase("token")
                    && columns.get(1).matches("(?i)user[ _-]?(name)?|name")) {
                warnings.accept("line %d is a header and is ignored".formatted(number));
                continue;
            }
            if (columns.stream().skip(4).anyMatch(column -> !column.isEmpty())) {
                warnings.accept(
                        "line %d has more than four columns, so only its first group is used; quote the groups: \"group1,group2\""
                                .formatted(number));
            }
            String digest = Sha256.hex(columns.get(0));
            Integer earlier = lineByDigest.put(digest, number);
            if (earlier != null) {
                warnings.accept(
                        "line %d repeats the token of line %d, which is ignored"
                                .formatted(number, earlier));
            }
            users.put(digest, user(columns));
        }
        return new TokenFile(users);
    }

    private static User user(List<String> columns) {
        var groups =
                Arrays.stream((columns.size() < 4 ? "" : columns.get(3)).split(",", -1))
                        .map(String::strip)
                        .filter(group -> !group.isEmpty())
                        .toList();
        return new User(columns.get(1), columns.get(2), groups, Collections.emptySortedMap());
    }

    /** CSV: a quoted column may hold commas, and two quotes for one. */
    private static List<String> columns(String line) {
        var columns = new ArrayList<String>();
        var column = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < line.length(); i++) {
            char at = line.charAt(i);
            if (at == '"' && quoted && i + 1 < line.length() && line.charAt(i + 1) == '"') {
                column.append('"');
                i++;
            } else if (at == '"') {
                quoted = !quoted;
            } else if (at == ',' && !quoted) {
                columns.add(column.toString().strip());
                column.setLength(0);
            } else {
                column.append(at);
            }
        }
        columns.add(column.toString().strip());
        return columns;
    }

    Optional<User> find(String token) {
        return Optional.ofNullable(usersByDigest.get(Sha256.hex(token)));
    }
}
