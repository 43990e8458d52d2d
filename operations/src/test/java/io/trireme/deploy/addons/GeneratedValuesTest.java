package io.trireme.deploy.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.deploy.admin.RejectedException;

import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** In the templates, RANDOM and CERTIFICATE differ with each rendering. */
final class GeneratedValuesTest {
    private static final String SECRET =
            "{apiVersion: v1, kind: Secret, metadata: {name: a}, %s}\n---\n";
    private static final String PASSWORD = SECRET.formatted("stringData: {password: RANDOM}");

    @Test
    void textAroundAKeptPasswordFollowsTheUpdate() {
        String next = SECRET.formatted("stringData: {password: RANDOM, url: 'é:RANDOM@new'}");

        assertEquals(render(next, "old", "old"), update(next.replace("new", "before"), next, ""));
        assertEquals(render(next, "old", "old"), update(PASSWORD, next, ""));
    }

    @Test
    void passwordChangesOnlyWhenAsked() {
        String chosen = PASSWORD.replace("RANDOM", "chosen");

        assertEquals(render(chosen, "", ""), update(PASSWORD, chosen, ""));
        assertEquals(render(chosen, "", ""), update(chosen, PASSWORD, ""));
        assertEquals(render(PASSWORD, "one", "one"), update(PASSWORD, PASSWORD, "all"));
        assertEquals(render(PASSWORD, "one", "one"), update(PASSWORD, PASSWORD, "secret/a"));
        assertThrows(RejectedException.class, () -> update(PASSWORD, PASSWORD, "secret/b"));
    }

    @Test
    void passwordOfAnAdoptedSecretIsKept() {
        Bundle given = render(PASSWORD, "one", "two");
        var live =
                render(SECRET.formatted("data: {password: b2xk}"), "", "")
                        .manifests()
                        .getFirst()
                        .tree();

        assertEquals(
                render(PASSWORD, "old", "old"),
                new GeneratedValues(given, "")
                        .keep(Optional.empty(), Map.of(given.manifests().getFirst(), live)));
    }

    @Test
    void caBundlesStayWithTheirCertificate() {
        String secret =
                SECRET.formatted("data: {ca.crt: CERTIFICATE}, stringData: {password: 'RANDOM!'}");
        String before =
                secret
                        + "{apiVersion: a/v1, kind: Hooks, metadata: {name: a}, webhooks: [{name: b, caBundle: CERTIFICATE}]}";
        String next = before.replace("[", "[{name: a, caBundle: CERTIFICATE}, ");

        assertEquals(render(next, "old", "old"), update(before, next, ""));
        assertEquals(
                render(next.replace("RANDOM", "old"), "one", "one"),
                update(before, next, "certificates"));
    }

    @Test
    void checksumRestartsPodsOnlyIfTheConfigurationHasChanged() {
        String pods =
                "{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {template: {metadata: {annotations: {checksum: RANDOM}}}}}";
        String changed = PASSWORD.replace("RANDOM", "RANDOM, user: b");

        assertEquals(
                render(PASSWORD + pods, "old", "old"),
                update(PASSWORD + pods, PASSWORD + pods, ""));
        assertEquals(
                render(changed.replace("RANDOM", "old") + pods, "one", "one"),
                update(PASSWORD + pods, changed + pods, ""));
    }

    @Test
    void changeOfATextThatAloneHoldsThePasswordIsRejected() {
        for (String text : List.of("port=1\\nkey=RANDOM", "db://me:RANDOM@host?port=1")) {
            String secret = SECRET.formatted("stringData: {text: \"" + text + "\"}");

            assertEquals(render(secret, "old", "old"), update(secret, secret, ""));
            assertThrows(
                    RejectedException.class,
                    () -> update(secret, secret.replace("port=1", "port=2"), ""));
        }
    }

    @Test
    void hashFollowsAGivenPasswordAndStaysWithAGeneratedOne() {
        Bundle stored = renderHash("old", "old", 1);

        assertEquals(
                renderHash("new", "new", 3).manifests(),
                keep(renderHash("new", "new", 3), stored).manifests());
        assertEquals(stored.manifests(), keep(renderHash("old", "old", 3), stored).manifests());
        assertEquals(
                stored.manifests(), keep(renderHash("first", "second", 3), stored).manifests());
    }

    @Test
    void referenceFollowsAnObjectWithARandomName() {
        String chart =
                SECRET.formatted("stringData: {await: job/a-RANDOM}")
                        + "{apiVersion: batch/v1, kind: Job, metadata: {name: a-RANDOM}}";

        assertEquals(render(chart, "one", "one"), update(chart, chart, ""));
    }

    private static Bundle renderHash(String first, String second, int salt) {
        return Bundle.unpack(
                renderHash(first, salt)
                        .pack(renderHash(second, salt + 1), "a", "a", List.of(first)));
    }

    private static RenderedChart renderHash(String password, int salt) {
        String hash =
                OpenBSDBCrypt.generate(
                        password.toCharArray(), "%16d".formatted(salt).getBytes(UTF_8), 4);
        return render(PASSWORD.replace("RANDOM", "RANDOM, auth: 'me:" + hash + "'"), password);
    }

    private static Bundle keep(Bundle given, Bundle stored) {
        return new GeneratedValues(given, "").keep(Optional.of(stored), Map.of());
    }

    private static Bundle update(String before, String next, String regenerate) {
        return new GeneratedValues(render(next, "one", "two"), regenerate)
                .keep(Optional.of(render(before, "old", "old")), Map.of());
    }

    private static Bundle render(String template, String first, String second) {
        return Bundle.unpack(
                render(template, first).pack(render(template, second), "a", "a", List.of()));
    }

    private static RenderedChart render(String template, String random) {
        String pem = "-----BEGIN X-----\nsame\n" + random + "\n-----END X-----\n";
        return new RenderedChart(
                "# Source: a/templates/a.yaml\n"
                        + template.replace("RANDOM", random)
                                .replace(
                                        "CERTIFICATE",
                                        Base64.getEncoder().encodeToString(pem.getBytes(UTF_8))));
    }
}
