package io.trireme.apiserver.aggregation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.HeaderText;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.User;

import java.util.Locale;
import java.util.Optional;

/**
 * The headers that carry a user to an aggregated API server (requestheader authentication). They
 * have kube-apiserver's default names, which the ConfigMap {@code
 * extension-apiserver-authentication} publishes.
 */
public final class IdentityHeaders {
    public static final String USER = "X-Remote-User";
    public static final String UID = "X-Remote-Uid";
    public static final String GROUP = "X-Remote-Group";
    public static final String EXTRA = "X-Remote-Extra-";

    private static final String TOKEN = "!#$&'*+-.^_`|~";

    private IdentityHeaders() {}

    static HttpHeaders of(User user) {
        return of(user, "X-Remote-");
    }

    /** The headers with which a caller that may impersonate acts as this user. */
    public static HttpHeaders impersonating(User user) {
        return of(user, "Impersonate-");
    }

    private static HttpHeaders of(User user, String prefix) {
        var headers = HttpHeaders.builder().add(prefix + "User", encoded(user.name()));
        if (!user.uid().isEmpty()) {
            headers.add(prefix + "Uid", encoded(user.uid()));
        }
        user.groups().forEach(group -> headers.add(prefix + "Group", encoded(group)));
        for (var extra : user.extra().entrySet()) {
            String name = prefix + "Extra-" + escaped(extra.getKey());
            extra.getValue().forEach(value -> headers.add(name, encoded(value)));
        }
        return headers.build();
    }

    /** The receiver trims a value, so it would read "system:masters " as another group. */
    private static String encoded(String text) {
        if (!text.equals(text.trim()) || text.chars().anyMatch(c -> c < ' ' || c == 0x7f)) {
            throw new ApiStatusException(
                    new ApiStatus(
                            403,
                            "Forbidden",
                            "cannot pass "
                                    + GoText.quoted(text)
                                    + " of the user's identity to an aggregated API server: it has control characters or surrounding spaces",
                            Optional.empty()));
        }
        return HeaderText.encode(text);
    }

    /** As client-go does: in lower case, and percent-encoded where a header's name cannot be. */
    private static String escaped(String key) {
        var text = new StringBuilder();
        for (byte one : key.toLowerCase(Locale.ROOT).getBytes(UTF_8)) {
            char c = (char) (one & 0xff);
            boolean plain =
                    (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || TOKEN.indexOf(c) >= 0;
            text.append(plain ? String.valueOf(c) : "%%%02X".formatted((int) c));
        }
        return text.toString();
    }
}
