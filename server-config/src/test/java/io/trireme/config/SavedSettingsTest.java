package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Configuration files as people type and save them. */
final class SavedSettingsTest {
    @TempDir private Path directory;

    private Settings value(String text) throws IOException {
        return Settings.load(
                Files.writeString(directory.resolve("c.yaml"), "key: " + text), List.of());
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16BE,true", "UTF-8,false"})
    void encodingLineEndsAndTabsDoNotMatter(String charset, boolean marked) throws IOException {
        String text =
                (marked ? "\ufeff" : "") + "name:\tzoë\t# note\r\nmembers:\t\r\n  a:\th:1\r\n";
        Path file = Files.writeString(directory.resolve("c.yaml"), text, Charset.forName(charset));

        var settings = Settings.load(file, List.of());

        assertEquals("zoë", settings.requireText("name"));
        assertEquals(Map.of("a", new HostPort("h", 1)), settings.requireAddresses("members"));
    }

    @ParameterizedTest
    @CsvSource({
        "4096,4096",
        "2Gi,2147483648",
        "2GiB,2147483648",
        "2 GiB,2147483648",
        "2G,2000000000",
        "2GB,2000000000",
        "1.5Mi,1572864",
        "64k,64000",
        "1Ti,1099511627776"
    })
    void sizesAreDecimalOrBinary(String text, long bytes) throws IOException {
        assertEquals(bytes, value(text).bytes("key", 0, 0, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"512m", "2g", "2Gb", "-1", "1,5Gi", "Gi", "999999999999999999Ti"})
    void ambiguousOrImpossibleSizesAreRejected(String text) {
        assertThrows(ConfigException.class, () -> value(text).bytes("key", 0, 0, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @CsvSource({"500ms,500", "1m30s,90000", "1.5h,5400000", "1h0m0s,3600000", "0s,0"})
    void durationsAreGos(String text, long millis) throws IOException {
        assertEquals(Duration.ofMillis(millis), value(text).duration("key", Duration.ofDays(1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"90", "-5s", "1m30", "1:30", "2d"})
    void durationsWithoutAKnownUnitAreRejected(String text) {
        assertThrows(ConfigException.class, () -> value(text).duration("key", Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({"https://a:2380,a", "https://a:2380/,a", "https://[::1]:2380,::1"})
    void addressMayBeAnHttpsUrl(String text, String host) throws IOException {
        assertEquals(new HostPort(host, 2380), value(text).requireAddress("key"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://a:2380", "https://a", "https://a:2380/path"})
    void otherUrlsAreRejected(String text) {
        assertThrows(ConfigException.class, () -> value(text).requireAddress("key"));
    }

    @Test
    void spacesAfterCommasAreNotPartOfAnItem() throws IOException {
        assertEquals(List.of("a", "b"), value("a, b").texts("key"));
    }

    @Test
    void tildeIsTheHomeDirectory() throws IOException {
        assertEquals(Path.of("/h/store"), Values.path("~/store", Path.of("/h"), directory));
        assertEquals(Path.of("/h"), Values.path("~", Path.of("/h"), directory));
        assertEquals(Path.of("~a/b~"), Values.path("~a/b~", Path.of("/h"), directory));
        assertEquals(Values.path("~").resolve("store"), value("~/store").requirePath("key"));
    }

    @Test
    void dataInADirectoryNamedTildeIsStillFound() throws IOException {
        Files.createDirectories(directory.resolve("~/store"));

        assertEquals(Path.of("~/store"), Values.path("~/store", Path.of("/h"), directory));
    }
}
