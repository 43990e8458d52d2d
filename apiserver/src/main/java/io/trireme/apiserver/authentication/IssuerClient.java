package io.trireme.apiserver.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.upstream.ConfiguredCalls;
import io.trireme.serving.client.UrlAuthority;

import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;

/** The HTTPS requests to one issuer. Any thread may use it. */
final class IssuerClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int REDIRECTS_MAX = 3;

    private final Issuer issuer;

    /** Built on first use, because loading the machine's CAs is too slow for a server's start. */
    private ConfiguredCalls calls;

    IssuerClient(Issuer issuer) {
        this.issuer = issuer;
    }

    /** Reads the discovery document, and then the key set that it names. */
    List<JWK> fetchKeys() throws IOException, InterruptedException {
        try {
            var discovery = Json.parse(get(issuer.discoveryUrl(), HttpHeaders.EMPTY));
            String named = discovery.path("issuer").asString("");
            if (!named.equals(issuer.url())) {
                throw new IOException(
                        "issuer did not match the issuer returned by provider, expected %s got %s"
                                .formatted(GoText.quoted(issuer.url()), GoText.quoted(named)));
            }
            byte[] keys = get(discovery.path("jwks_uri").asString(""), HttpHeaders.EMPTY);
            return JWKSet.parse(new String(keys, UTF_8)).getKeys();
        } catch (ApiStatusException e) {
            throw new IOException(
                    "failed to decode provider discovery object: " + e.getMessage(), e);
        } catch (ParseException e) {
            throw new IOException("failed to decode keys: " + e.getMessage(), e);
        }
    }

    /** Returns the body of a successful response. A redirect is followed without the headers. */
    byte[] get(String address, HttpHeaders headers) throws IOException, InterruptedException {
        try {
            URI url = ConfiguredCalls.url(address);
            for (int redirects = 0; ; redirects++) {
                if (!url.getScheme().equals("https")) {
                    throw new IOException(
                            "the URL at " + UrlAuthority.require(url).host() + " is not https");
                }
                var sent = redirects == 0 ? headers : HttpHeaders.EMPTY;
                var response = calls().send("GET", url, sent, new byte[0], TIMEOUT);
                var location = response.headers().first("Location");
                if (response.status() / 100 == 2) {
                    return response.body();
                }
                if (response.status() / 100 != 3
                        || location.isEmpty()
                        || redirects == REDIRECTS_MAX) {
                    throw new IOException(
                            "status %d from %s%s"
                                    .formatted(
                                            response.status(),
                                            UrlAuthority.require(url).host(),
                                            url.getRawPath()));
                }
                url = ConfiguredCalls.url(url.resolve(location.get()).toString());
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private synchronized ConfiguredCalls calls() {
        if (calls == null) {
            calls = issuer.calls();
        }
        return calls;
    }
}
