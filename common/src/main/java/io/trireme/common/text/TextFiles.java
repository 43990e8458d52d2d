package io.trireme.common.text;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Text as editors save it: UTF-8, or UTF-16 with a byte order mark. */
public final class TextFiles {
    private TextFiles() {}

    /** Reads a file, without its byte order mark. */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file), file.toString());
    }

    /**
     * Decodes a file's content, without its byte order mark.
     *
     * @param name the file's name, for the message
     * @throws IOException if the bytes are not text in one of these encodings
     */
    public static String decode(byte[] bytes, String name) throws IOException {
        try (var reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            String text = reader.readAllAsString();
            if (text.indexOf(0) >= 0) {
                throw new IOException(name + " has NUL characters; save it as UTF-8");
            }
            return text;
        } catch (CharacterCodingException _) {
            // Callers show the innermost cause, and this one says only "Input length = 1".
            throw new IOException(name + " is not valid UTF-8 or UTF-16; save it as UTF-8");
        }
    }
}
