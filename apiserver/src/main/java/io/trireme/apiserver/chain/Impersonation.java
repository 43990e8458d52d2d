package io.trireme.apiserver.chain;

import io.trireme.api.names.Names;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HeaderText;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.audit.ImpersonatedUser;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The step that lets a user act as someone else ({@code kubectl --as}). The verb {@code
 * impersonate} allows any request. A constrained mode (KEP-5284) needs {@code impersonate:MODE} for
 * the identity and {@code impersonate-on:MODE:VERB} for the request.
 */
final class Impersonation {
    private static final String PREFIX = "impersonate-";
    private static final String EXTRA_PREFIX = "impersonate-extra-";
    private static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";
    private static final String AUTHENTICATION = "authentication.k8s.io";
    private static final String NODE_NAME = "authentication.kubernetes.io/node-name";
    private static final Pattern EXTRA_KEY_PATH = Pattern.compile("[a-z0-9/._~%!$&'()*+,;=:-]+");
    private static final String ASSOCIATED_NODE = "associated-node";

    private final Authorizer authorizer;

    Impersonation(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** The user to impersonate; empty if the request names none. */
    Optional<ImpersonatedUser> resolve(ApiRequest request, RequestInfo info, User caller) {
        var asked = new Asked();
        request.headers().forEach(asked::take);
        if (asked.isEmpty()) {
            return Optional.empty();
        }
        if (asked.name.isEmpty()) {
            throw new ApiStatusException(
                    ApiStatus.badRequest(asked.print() + " without impersonating a user name"));
        }
        // The plain verb comes first, so that controllers pay for no further checks.
        var plainDenial = findDenial(identity(asked, caller, "impersonate", false));
        var plain = new ImpersonatedUser(asked.user(false), "");
        // Only a constrained mode gives a node its group, so for a node those take precedence.
        boolean node = findNode(asked.name).isPresent();
        if (plainDenial.isEmpty() && !node) {
            return Optional.of(plain);
        }
        var denials = new ArrayList<ApiStatus>();
        for (String mode : modes(asked, caller)) {
            var denial = findDenial(mode, asked, Attributes.of(info, caller, request.query()));
            if (denial.isEmpty()) {
                return Optional.of(new ImpersonatedUser(asked.user(node), "impersonate:" + mode));
            }
            denials.add(denial.get());
        }
        if (plainDenial.isEmpty()) {
            return Optional.of(plain);
        }
        throw new ApiStatusException(denials.isEmpty() ? plainDenial.get() : denials.getFirst());
    }

    /** The constrained modes that fit. A node or service account may be asked for only by name. */
    private static List<String> modes(Asked asked, User caller) {
        var node = findNode(asked.name);
        if (node.isEmpty() && serviceAccount(asked.name).isEmpty()) {
            return List.of("user-info");
        }
        if (!asked.isOnlyName()) {
            return List.of();
        }
        if (node.isEmpty()) {
            return List.of("serviceaccount");
        }
        boolean runsThere =
                !serviceAccount(caller.name()).isEmpty()
                        && List.of(node.get()).equals(caller.extra().get(NODE_NAME));
        return runsThere ? List.of(ASSOCIATED_NODE, "arbitrary-node") : List.of("arbitrary-node");
    }

    private Optional<ApiStatus> findDenial(String mode, Asked asked, Attributes request) {
        var action = request.withVerb("impersonate-on:" + mode + ":" + request.verb());
        var identity = identity(asked, request.user(), "impersonate:" + mode, true);
        return findDenial(List.of(action))
                .or(() ->
                        identity.stream()
                                .filter(Impersonation::isNeverConstrained)
                                .findFirst()
                                .map(one -> one.forbidden("this value needs the verb impersonate")))
                .or(() -> findDenial(identity));
    }

    /**
     * Nobody could constrain a member of system:masters, and malformed values may mean anything.
     */
    private static boolean isNeverConstrained(Attributes part) {
        return switch (part.resource()) {
            case "groups" -> part.name().isEmpty() || part.name().equals(User.MASTERS);
            case "userextras" -> part.name().isEmpty() || !isExtraKey(part.subresource());
            case String _ -> false;
        };
    }

    private static boolean isExtraKey(String key) {
        String[] parts = key.split("/", 2);
        return parts.length == 2
                && Names.dns1123Subdomain(parts[0]).isEmpty()
                && EXTRA_KEY_PATH.matcher(parts[1]).matches();
    }

    private Optional<ApiStatus> findDenial(List<Attributes> checks) {
        for (var check : checks) {
            var decision = authorizer.decide(check);
            if (!decision.allowed()) {
                return Optional.of(check.forbidden(decision.reason()));
            }
        }
        return Optional.empty();
    }

    /** One authorization check for each part of the requested identity. */
    private static List<Attributes> identity(
            Asked asked, User caller, String verb, boolean constrained) {
        String group = constrained ? AUTHENTICATION : "";
        var account = serviceAccount(asked.name);
        var node = findNode(asked.name).filter(_ -> constrained);
        var checks = new ArrayList<Attributes>();
        if (!account.isEmpty()) {
            checks.add(
                    new Attributes(
                            caller,
                            verb,
                            true,
                            account.getFirst(),
                            group,
                            "serviceaccounts",
                            "",
                            account.getLast(),
                            ""));
        } else if (node.isPresent()) {
            // The permission for a pod's own node holds for whichever node that is.
            checks.add(
                    check(
                            caller,
                            verb,
                            group,
                            "nodes",
                            "",
                            verb.endsWith(ASSOCIATED_NODE) ? "*" : node.get()));
        } else {
            checks.add(check(caller, verb, group, "users", "", asked.name));
        }
        if (!asked.uid.isEmpty()) {
            checks.add(check(caller, verb, AUTHENTICATION, "uids", "", asked.uid));
        }
        for (String one : asked.groups) {
            checks.add(check(caller, verb, group, "groups", "", one));
        }
        for (var extra : asked.extra.entrySet()) {
            for (String value : extra.getValue()) {
                checks.add(
                        check(caller, verb, AUTHENTICATION, "userextras", extra.getKey(), value));
            }
        }
        return checks;
    }

    private static Attributes check(
            User caller,
            String verb,
            String group,
            String resource,
            String subresource,
            String name) {
        return new Attributes(caller, verb, true, "", group, resource, subresource, name, "");
    }

    /** Namespace and name, or nothing if the user is not a service account. */
    private static List<String> serviceAccount(String user) {
        if (!user.startsWith(SERVICE_ACCOUNT_PREFIX)) {
            return List.of();
        }
        var words = user.substring(SERVICE_ACCOUNT_PREFIX.length()).split(":", -1);
        return words.length == 2 ? List.of(words) : List.of();
    }

    private static Optional<String> findNode(String user) {
        return Optional.of(user)
                .filter(name -> name.startsWith(NodeIdentity.USER_PREFIX))
                .map(name -> name.substring(NodeIdentity.USER_PREFIX.length()))
                .filter(name -> Names.dns1123Subdomain(name).isEmpty());
    }

    /** What the headers ask for. */
    private static final class Asked {
        private String name = "";
        private String uid = "";
        private final List<String> groups = new ArrayList<>();
        private final SortedMap<String, List<String>> extra = new TreeMap<>();

        void take(String header, String sent) {
            if (!header.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
                return;
            }
            String value = HeaderText.decode(sent);
            String lower = header.toLowerCase(Locale.ROOT);
            if (lower.startsWith(EXTRA_PREFIX)) {
                extra.computeIfAbsent(
                                decoded(lower.substring(EXTRA_PREFIX.length())),
                                _ -> new ArrayList<>())
                        .add(value);
                return;
            }
            switch (lower) {
                case "impersonate-user" -> name = value;
                case "impersonate-uid" -> uid = value;
                case "impersonate-group" -> groups.add(value);
                case String _ -> {
                    // Not a header of impersonation.
                }
            }
        }

        private static String decoded(String key) {
            try {
                return URLDecoder.decode(key.replace("+", "%2B"), StandardCharsets.UTF_8);
            } catch (IllegalArgumentException _) {
                return key;
            }
        }

        boolean isEmpty() {
            return name.isEmpty() && isOnlyName();
        }

        boolean isOnlyName() {
            return uid.isEmpty() && groups.isEmpty() && extra.isEmpty();
        }

        User user(boolean asNode) {
            var all = new ArrayList<>(asNode ? List.of(User.NODES) : groups);
            var account = serviceAccount(name);
            if (!account.isEmpty() && groups.isEmpty()) {
                all.add("system:serviceaccounts");
                all.add("system:serviceaccounts:" + account.getFirst());
            }
            if (name.equals(User.ANONYMOUS_NAME)) {
                all.add(User.UNAUTHENTICATED);
                return new User(name, uid, all, extra);
            }
            return Authentication.authenticated(new User(name, uid, all, extra));
        }

        /** The request as Go prints it, which is what Kubernetes' message shows. */
        String print() {
            var quoted = groups.stream().map(group -> '"' + group + '"').toList();
            String list =
                    groups.isEmpty()
                            ? "[]string(nil)"
                            : "[]string{" + String.join(", ", quoted) + "}";
            return "requested &user.DefaultInfo{Name:\"\", UID:\""
                    + uid
                    + "\", Groups:"
                    + list
                    + ", Extra:map[string][]string(nil)}";
        }
    }
}
