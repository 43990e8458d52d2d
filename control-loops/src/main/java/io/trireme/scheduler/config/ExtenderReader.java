package io.trireme.scheduler.config;

import io.trireme.api.text.Durations;
import io.trireme.scheduler.extender.ExtenderConfig;
import io.trireme.scheduler.extender.ExtenderTls;
import io.trireme.scheduler.extender.HttpExtender;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.PluginArguments;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;

/** Collects the extenders of the file. */
final class ExtenderReader {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);
    private static final Pattern VERB = Pattern.compile("[\\w.~/-]*");

    private final List<Extender> extenders = new ArrayList<>();
    private final Set<String> managedResources = new HashSet<>();
    private final List<String> ignoredResources = new ArrayList<>();

    void add(PluginArguments extender) {
        var verbs =
                new ExtenderConfig.Verbs(
                        verb(extender, "filterVerb"), verb(extender, "prioritizeVerb"),
                        verb(extender, "preemptVerb"), verb(extender, "bindVerb"));
        long weight = extender.integer("weight", 0, 0, Integer.MAX_VALUE);
        if (!verbs.prioritize().isEmpty() && weight == 0) {
            throw extender.invalid("weight", "must be positive if there is a prioritizeVerb");
        }
        if (!verbs.bind().isEmpty() && extenders.stream().anyMatch(Extender::isBinder)) {
            throw extender.invalid("bindVerb", "only one extender may bind");
        }
        var config =
                new ExtenderConfig(
                        url(extender),
                        verbs,
                        weight,
                        timeout(extender),
                        extender.bool("nodeCacheCapable", false),
                        managed(extender),
                        extender.bool("ignorable", false));
        extenders.add(new HttpExtender(config, tls(extender)));
    }

    /** The ignorable ones come last, as in kube-scheduler. */
    List<Extender> extenders() {
        return extenders.stream().sorted(Comparator.comparing(Extender::isIgnorable)).toList();
    }

    List<String> ignoredResources() {
        return List.copyOf(ignoredResources);
    }

    private static String verb(PluginArguments extender, String field) {
        String verb = extender.string(field, "");
        if (!VERB.matcher(verb).matches()) {
            throw extender.invalid(field, "must be a URL path, not \"" + verb + '"');
        }
        return verb;
    }

    private static String url(PluginArguments extender) {
        String prefix = extender.string("urlPrefix", "");
        URI url;
        try {
            url = new URI(prefix);
        } catch (URISyntaxException e) {
            throw extender.invalid("urlPrefix", e.getMessage());
        }
        boolean https = "https".equals(url.getScheme());
        if (!(https || "http".equals(url.getScheme()))
                || url.getHost() == null
                || url.getPort() > 65_535
                || url.getUserInfo() != null
                || url.getQuery() != null
                || url.getFragment() != null) {
            throw extender.invalid(
                    "urlPrefix",
                    "must be http:// or https://, a host, and optionally a port and a path");
        }
        if (extender.bool("enableHTTPS", false) && !https) {
            throw extender.invalid("enableHTTPS", "needs a urlPrefix that begins with https://");
        }
        return prefix.replaceAll("/+$", "");
    }

    private static Duration timeout(PluginArguments extender) {
        String text = extender.string("httpTimeout", "0");
        Duration timeout =
                Durations.parse(text)
                        .filter(one -> !one.isNegative())
                        .orElseThrow(() ->
                                extender.invalid(
                                        "httpTimeout",
                                        "must be a duration such as 5s, not \"" + text + '"'));
        return timeout.isZero() ? TIMEOUT_DEFAULT : timeout;
    }

    private Set<String> managed(PluginArguments extender) {
        var names = new HashSet<String>();
        for (PluginArguments resource : extender.objects("managedResources")) {
            String name = resource.string("name", "");
            if (!name.contains("/") || name.contains("kubernetes.io/")) {
                throw resource.invalid(
                        "name",
                        "must be an extended resource such as example.com/gpu, not \""
                                + name
                                + '"');
            }
            if (!managedResources.add(name)) {
                throw resource.invalid("name", name + " is managed twice");
            }
            if (resource.bool("ignoredByScheduler", false)) {
                ignoredResources.add(name);
            }
            names.add(name);
        }
        return names;
    }

    private static SSLContext tls(PluginArguments extender) {
        PluginArguments tls = extender.object("tlsConfig");
        var settings =
                new ExtenderTls(
                        tls.bool("insecure", false),
                        tls.string("serverName", ""),
                        pem(tls, "ca"),
                        pem(tls, "cert"),
                        pem(tls, "key"));
        try {
            return settings.context();
        } catch (IllegalArgumentException | GeneralSecurityException | IOException e) {
            throw extender.invalid("tlsConfig", e.getMessage());
        }
    }

    /** Inline data takes precedence over a file. */
    private static Optional<byte[]> pem(PluginArguments tls, String what) {
        String data = tls.string(what + "Data", "");
        String file = tls.string(what + "File", "");
        if (!data.isEmpty()) {
            try {
                return Optional.of(Base64.getDecoder().decode(data.replaceAll("\\s", "")));
            } catch (IllegalArgumentException _) {
                throw tls.invalid(what + "Data", "must be base64");
            }
        }
        try {
            return file.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Files.readAllBytes(Path.of(file)));
        } catch (IOException e) {
            throw tls.invalid(
                    what + "File",
                    "cannot read " + file + " (" + e.getClass().getSimpleName() + ")");
        }
    }
}
