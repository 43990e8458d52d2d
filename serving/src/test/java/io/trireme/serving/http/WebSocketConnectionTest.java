package io.trireme.serving.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.UpgradedConnection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Optional;

final class WebSocketConnectionTest {
    private static final HexFormat HEX = HexFormat.ofDelimiter(" ");

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    private WebSocketConnection receiving(String hex) {
        var input = new ByteArrayInputStream(HEX.parseHex(hex));
        return new WebSocketConnection(
                new UpgradedConnection() {
                    @Override
                    public InputStream input() {
                        return input;
                    }

                    @Override
                    public void write(byte[] bytes) {
                        sent.writeBytes(bytes);
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public void onClose(Runnable action) {}

                    @Override
                    public boolean isClientGone() {
                        return false;
                    }

                    @Override
                    public void close() {}
                });
    }

    private static String nextMessage(WebSocketConnection socket) throws IOException {
        assertTrue(socket.nextMessage());
        var text = new StringBuilder();
        byte[] buffer = new byte[3];
        for (int length; (length = socket.read(buffer)) >= 0; ) {
            text.append(new String(buffer, 0, length, UTF_8));
        }
        return text.toString();
    }

    private static ApiRequest handshake(HttpHeaders headers) {
        return new ApiRequest(
                "GET",
                "/",
                QueryParameters.EMPTY,
                headers.and("Upgrade", "websocket"),
                new byte[0],
                Optional.empty(),
                "test");
    }

    @Test
    void acceptsTheHandshakeOfTheRfc() {
        var headers =
                HttpHeaders.of("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==")
                        .and("Sec-WebSocket-Version", "13");
        assertEquals(
                Optional.of("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="),
                WebSocketConnection.accept(handshake(headers), "chat")
                        .first("Sec-WebSocket-Accept"));
    }

    @Test
    void rejectsAHandshakeWithoutKey() {
        var request = handshake(HttpHeaders.of("Sec-WebSocket-Version", "13"));
        assertEquals(
                400,
                assertThrows(
                                ApiStatusException.class,
                                () -> WebSocketConnection.accept(request, "chat"))
                        .status()
                        .code());
    }

    @Test
    void unmasksTheExampleOfTheRfc() throws IOException {
        assertEquals("Hello", nextMessage(receiving("81 85 37 fa 21 3d 7f 9f 4d 51 58")));
    }

    @Test
    void answersAPingBetweenFragments() throws IOException {
        var socket = receiving("02 81 00 00 00 00 61 89 81 01 00 00 00 06 80 81 00 00 00 00 62");
        assertEquals("ab", nextMessage(socket));
        assertEquals("8a 01 07", HEX.formatHex(sent.toByteArray()));
    }

    @Test
    void skipsWhatIsNotRead() throws IOException {
        var socket = receiving("82 82 00 00 00 00 61 62 82 fe 00 01 00 00 00 00 63");
        assertTrue(socket.nextMessage());
        assertEquals("c", nextMessage(socket));
    }

    @Test
    void echoesCloseAndSendsNothingAfterIt() throws IOException {
        var socket = receiving("88 80 00 00 00 00");
        assertFalse(socket.nextMessage());
        socket.send(new byte[1]);
        assertEquals("88 02 03 e8", HEX.formatHex(sent.toByteArray()));
    }

    @ParameterizedTest
    @CsvSource({"125, 82 7d", "126, 82 7e 00 7e", "65536, 82 7f 00 00 00 00 00 01 00 00"})
    void encodesEachLengthForm(int length, String head) throws IOException {
        receiving("").send(new byte[length]);
        assertEquals(head, HEX.formatHex(sent.toByteArray(), 0, sent.size() - length));
    }

    @ParameterizedTest
    @CsvSource({
        "82 01 61, not masked",
        "80 80 00 00 00 00, opcode 0",
        "c2 80 00 00 00 00, opcode 66",
        "89 fe 01 00 00 00 00 00, opcode 9",
        "82 ff ff ff ff ff ff ff ff ff, negative length",
        "82 85 00 00 00 00 61, within a frame",
        "02 80 00 00 00 00, within a message"
    })
    void rejectsMalformedFrames(String frame, String reason) {
        var failure = assertThrows(IOException.class, () -> nextMessage(receiving(frame)));
        assertTrue(failure.getMessage().contains(reason), failure.getMessage());
    }
}
