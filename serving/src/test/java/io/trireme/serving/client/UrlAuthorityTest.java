package io.trireme.serving.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;

final class UrlAuthorityTest {
    @ParameterizedTest
    @CsvSource({
        "https://my_hook.test/a, my_hook.test:443",
        "http://hook.test.:/, hook.test.:80",
        "https://hook.1ns:8443, hook.1ns:8443",
        "https://bücher.test, xn--bcher-kva.test:443",
        "https://user:a%40b@[::1]:1/x@y, [::1]:1",
        "https://a%40b_c/, none",
        "https://a:b/, none",
        "https://a..b/, none",
        "https:///a, none",
        "mailto:a@b, none"
    })
    void hostAndPortAreFound(String url, String expected) {
        assertEquals(
                expected,
                UrlAuthority.find(URI.create(url)).map(UrlAuthority::toString).orElse("none"));
    }
}
