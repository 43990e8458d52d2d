package io.trireme.server.console;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class ConsolePageTest {
    private static final Path FILES = Path.of("src/main/resources/io/trireme/server/console");

    private final ConsolePage page = new ConsolePage();

    @Test
    void everyFileIsServedWithThePolicyAndAllAreUnder300KiB() throws IOException {
        long bytes = 0;
        try (var files = Files.list(FILES)) {
            for (Path file : files.toList()) {
                var reply =
                        page.find("GET", "/trireme/console/" + file.getFileName()).orElseThrow();

                assertArrayEquals(Files.readAllBytes(file), reply.body(), file::toString);
                String policy = reply.headers().first("Content-Security-Policy").orElseThrow();
                assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
                bytes += reply.body().length;
            }
        }
        assertTrue(bytes > 0 && bytes < 300 * 1024, bytes + " bytes");
    }

    @Test
    void thePageNamesEveryScriptSoThatAllLoadAtOnce() throws IOException {
        String html =
                Files.readString(FILES.resolve("index.html"))
                        + Files.readString(FILES.resolve("manual.html")).replace("../", "");
        try (var scripts = Files.newDirectoryStream(FILES, "*.js")) {
            for (Path script : scripts) {
                assertTrue(html.contains("\"" + script.getFileName() + '"'), script::toString);
            }
        }
    }

    @Test
    void everyRunbookIsServedAsAPageAndAsText() throws IOException {
        byte[] viewer = Files.readAllBytes(FILES.resolve("manual.html"));
        for (String name : List.of("alerts", "recovery", "status", "troubleshooting")) {
            String path = "/trireme/console/runbooks/" + name;

            assertArrayEquals(viewer, page.find("GET", path).orElseThrow().body(), path);
            assertArrayEquals(
                    Files.readAllBytes(Path.of("../docs/runbooks", name + ".md")),
                    page.find("GET", path + ".md").orElseThrow().body(),
                    path);
        }
    }

    @Test
    void nothingElseOfTheClassPathIsServed() {
        for (String name :
                List.of(
                        "ConsolePage.class",
                        "../trireme-openapi.json",
                        "/logback.xml",
                        "no.js",
                        "runbooks/none",
                        "runbooks/../runbooks/status.md")) {
            assertEquals(404, page.find("GET", "/trireme/console/" + name).orElseThrow().status());
        }
    }

    @Test
    void otherPathsAreLeftToTheApi() {
        for (String path : List.of("/trireme/v1/cluster", "/trireme/consoles", "/", "/api")) {
            assertEquals(Optional.empty(), page.find("GET", path));
        }
    }

    @Test
    void thePathWithoutItsSlashRedirects() {
        var reply = page.find("GET", "/trireme/console").orElseThrow();

        assertEquals(302, reply.status());
        assertEquals(Optional.of("/trireme/console/"), reply.headers().first("Location"));
    }
}
