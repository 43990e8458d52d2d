package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

final class TokenFileTest {
    @Test
    void lineNamesUserUidAndGroups() throws IOException {
        var file =
                TokenFile.parse(
                        List.of("t1,alice,u1,\"dev,ops\"", "", "# note", "t2,bob,u2"),
                        Assertions::fail);
        var alice = file.find("t1").orElseThrow();
        assertEquals("alice", alice.name());
        assertEquals("u1", alice.uid());
        assertEquals(List.of("dev", "ops"), alice.groups());
        assertEquals(List.of(), file.find("t2").orElseThrow().groups());
        assertEquals(Optional.empty(), file.find("t3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkIsNotPartOfTheFirstToken(String charset, @TempDir Path directory)
            throws IOException {
        Path saved = directory.resolve("tokens.csv");
        Files.writeString(
                saved,
                "\ufefft1,zoë,1\r\n,,,\r\nt2, bob, 2, \"dev, ops\",\r\n",
                Charset.forName(charset));

        var file = TokenFile.read(saved);

        assertEquals("zoë", file.find("t1").orElseThrow().name());
        assertEquals(List.of("dev", "ops"), file.find("t2").orElseThrow().groups());
    }

    @Test
    void otherEncodingIsRejectedWithItsLine(@TempDir Path directory) throws IOException {
        Path saved =
                Files.writeString(
                        directory.resolve("t"), "t1,a,1\nt2,zoë,2\n", StandardCharsets.ISO_8859_1);

        assertEquals(
                saved + " is not valid UTF-8 or UTF-16; save it as UTF-8",
                assertThrows(IOException.class, () -> TokenFile.read(saved)).getMessage());
    }

    @Test
    void questionableLinesAreNamedAndGrantNothingNew() throws IOException {
        var warnings = new ArrayList<String>();

        var file =
                TokenFile.parse(
                        List.of(
                                "Token,User,UID",
                                "t1,first,1",
                                "t1,second,2",
                                "t2,dan,3,dev,system:masters"),
                        warnings::add);

        assertEquals(Optional.empty(), file.find("Token"));
        assertEquals("second", file.find("t1").orElseThrow().name());
        assertEquals(List.of("dev"), file.find("t2").orElseThrow().groups());
        assertEquals(
                List.of(
                        "line 1 is a header and is ignored",
                        "line 3 repeats the token of line 2, which is ignored",
                        "line 4 has more than four columns, so only its first group is used; quote the groups: \"group1,group2\""),
                warnings);
    }

    @Test
    void wrongLineIsNamedWithoutItsToken() {
        var refused =
                assertThrows(
                        IOException.class,
                        () -> TokenFile.parse(List.of("a,b,c", "secret,user"), Assertions::fail));
        assertTrue(refused.getMessage().startsWith("line 2 "), refused.getMessage());
        assertTrue(!refused.getMessage().contains("secret"), refused.getMessage());
    }
}
