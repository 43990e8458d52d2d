package io.trireme.serving.client;

import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/**
 * A decoder for the only response on a connection. Like Go, it accepts bare line feeds, a repeated
 * length, and a length beside chunks. The decoded headers state at most one framing, the one that
 * was used, so a proxy can forward them.
 */
final class ResponseDecoder extends HttpResponseDecoder {
    private static final int CHUNK_BYTES_MAX = 32 * 1024;

    private final boolean bodiless;

    /**
     * @param bodiless whether the response has no body whatever its headers say, as for HEAD
     */
    ResponseDecoder(boolean bodiless, int headerBytesMax) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(headerBytesMax)
                        .setMaxHeaderSize(headerBytesMax)
                        .setMaxChunkSize(CHUNK_BYTES_MAX)
                        .setStrictLineParsing(false)
                        .setAllowDuplicateContentLengths(true)
                        .setUseRfc9112TransferEncoding(false));
        this.bodiless = bodiless;
    }

    /** Netty calls this after it has read the headers and before it chooses the framing. */
    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
        if (message.protocolVersion().compareTo(HttpVersion.HTTP_1_1) < 0) {
            // HTTP/1.0 has no chunks, so Go ignores the header.
            message.headers().remove(HttpHeaderNames.TRANSFER_ENCODING);
        } else {
            // Netty drops a length beside chunks only if the version is this very constant.
            message.setProtocolVersion(HttpVersion.HTTP_1_1);
        }
        // What comes after a 101 is not HTTP, whatever its headers say.
        boolean switching =
                message instanceof HttpResponse response
                        && response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
        return bodiless || switching || super.isContentAlwaysEmpty(message);
    }
}
