package io.trireme.benchmarks.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.Map;
import java.util.Set;

final class ArgumentsTest {
    private static Arguments parse(String... given) {
        return Arguments.parse(given, Map.of("kills", "50", "minutes", "60"));
    }

    @Test
    void whatIsNotGivenHasItsDefault() {
        var arguments = parse("kills=2");
        assertEquals(2, arguments.count("kills"));
        assertEquals(60, arguments.count("minutes"));
    }

    @Test
    void anUnknownNameIsRefused() {
        assertThrows(BadArgumentException.class, () -> parse("kils=2"));
        assertThrows(BadArgumentException.class, () -> parse("kills"));
    }

    @Test
    void whatIsNoCountIsRefused() {
        assertThrows(BadArgumentException.class, () -> parse("kills=0").count("kills"));
        var text =
                assertThrows(BadArgumentException.class, () -> parse("kills=many").count("kills"));
        assertEquals("kills=many is not a whole number up to 2147483647", text.getMessage());
    }

    @Test
    void aFolderThatIsAFileIsRefused(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        var refusal = assertThrows(BadArgumentException.class, parse("folder=" + file)::folder);

        assertEquals(
                "cannot create the directory " + file + ": " + file + " is a file",
                refusal.getMessage());
        assertThrows(BadArgumentException.class, parse("folder=" + file.resolve("below"))::folder);
    }

    @Test
    void constantsAreNamedInAnyOrder() {
        var days = Map.of("days", "monday,sunday");
        var given = Arguments.parse(new String[] {"days=friday,monday"}, days);
        assertEquals(
                Set.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY), given.some("days", DayOfWeek.class));
        var unknown = Arguments.parse(new String[] {"days=noday"}, days);
        assertThrows(BadArgumentException.class, () -> unknown.some("days", DayOfWeek.class));
    }

    @Test
    void noneIsACountOnlyWhereSomethingMayBeLeftOut() {
        assertEquals(0, parse("kills=0").countOrNone("kills"));
        assertThrows(BadArgumentException.class, () -> parse("kills=-1").countOrNone("kills"));
    }
}
