package io.trireme.apiserver.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.ConfigNode;
import io.trireme.api.pem.PeerCertificates;
import io.trireme.apiserver.upstream.ConfiguredCalls;
import io.trireme.apiserver.upstream.UpstreamTls;
import io.trireme.serving.client.UrlAuthority;

import java.net.URI;
import java.util.Optional;

/**
 * An OpenID Connect issuer and the way to reach it.
 *
 * @param url the value of its tokens' {@code iss}
 * @param certificateAuthority PEM; empty for the machine's CAs
 */
record Issuer(String url, String discoveryUrl, String certificateAuthority) {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    static Issuer of(String url, String certificateAuthority) {
        return new Issuer(
                url,
                url.replaceFirst("/$", "") + "/.well-known/openid-configuration",
                certificateAuthority);
    }

    static Issuer parse(ConfigNode node) {
        node.allowOnly(
                "url",
                "discoveryURL",
                "certificateAuthority",
                "audiences",
                "audienceMatchPolicy",
                "egressSelectorType");
        if (!node.field("egressSelectorType").text().isEmpty()) {
            throw node.field("egressSelectorType").invalid("egress selectors are not supported");
        }
        String url = url(node.field("url"));
        String ca = certificateAuthority(node.field("certificateAuthority"));
        var discovery = node.field("discoveryURL");
        if (discovery.text().isEmpty()) {
            return of(url, ca);
        }
        if (discovery.text().replaceFirst("/+$", "").equals(url.replaceFirst("/+$", ""))) {
            throw discovery.invalid("discoveryURL must be different from URL");
        }
        return new Issuer(url, url(discovery), ca);
    }

    private static String url(ConfigNode node) {
        String text = node.requireText();
        if (!text.startsWith("https://")) {
            throw node.invalid("URL scheme must be https");
        }
        URI url;
        try {
            url = ConfiguredCalls.url(text);
        } catch (IllegalArgumentException e) {
            throw node.invalid(e.getMessage());
        }
        if (UrlAuthority.require(url).userInfo().isPresent()) {
            throw node.error("Invalid value: URL must not contain a username or password");
        }
        if (url.getRawQuery() != null) {
            throw node.invalid("URL must not contain a query");
        }
        if (url.getRawFragment() != null) {
            throw node.invalid("URL must not contain a fragment");
        }
        return text;
    }

    private static String certificateAuthority(ConfigNode node) {
        String pem = node.text();
        try {
            if (!pem.isEmpty()) {
                var _ = PeerCertificates.requireBundle(pem.getBytes(UTF_8));
            }
            return pem;
        } catch (IllegalArgumentException e) {
            throw node.error("Invalid value: \"<omitted>\": " + e.getMessage());
        }
    }

    ConfiguredCalls calls() {
        var tls =
                UpstreamTls.verifyingByBundle(
                        certificateAuthority.getBytes(UTF_8), Optional.empty());
        return new ConfiguredCalls(tls, RESPONSE_BYTES_MAX);
    }
}
