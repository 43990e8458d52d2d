package io.trireme.apiserver.registry.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** In these pages, {@code @} marks where a prefix has to appear. */
final class HtmlLinksTest {
    private static String rewritten(String page) throws IOException {
        var out = new ByteArrayOutputStream();
        HtmlLinks.rewrite(new ByteArrayInputStream(page.getBytes(UTF_8)), out, url -> "@" + url);
        return out.toString(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<a href=\"@/a\">é</a><A class=x HREF = '@/b'><img src=@/c usemap=\"@/d\"/>",
                "<a title='a > href=\"/no\"' download href=\"@/a\">",
                "<div href=\"/no\">href=\"/no\" 1 < 2 <<a href=@/a>",
                "<!-- <a href=\"/no\"> ---><a href=\"@/a\">",
                "<script src=\"@/a\">x = '<a href=\"/no\">'</SCRIPT><link href=\"@/b\">",
                "<a href=\"/unfinished"
            })
    void onlyUrlAttributesChange(String expected) throws IOException {
        assertEquals(expected, rewritten(expected.replace("@", "")));
    }

    @Test
    void overlongTagIsCopied() throws IOException {
        String image = "<img src=\"data:" + "A".repeat(100_000) + "\">";

        assertEquals(image + "<a href=@/a>", rewritten(image + "<a href=/a>"));
    }
}
