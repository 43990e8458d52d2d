package io.trireme.config.admin;

import com.fasterxml.jackson.annotation.Nulls;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.config.ConfigException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;

/** The encoding of a route whose request and response are records. {@link AdminClient} calls it. */
public final class JsonRoute {
    private static final JsonMapper READER =
            JsonMapper.builder()
                    .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
                    .build();

    private JsonRoute() {}

    /** Returns the response's document. */
    public interface Handler {
        Object handle() throws IOException, InterruptedException;
    }

    /** A rejection or a bad value becomes 409, and an {@link IOException} 503. */
    public static ApiReply reply(Handler handler) throws InterruptedException {
        try {
            return ApiReply.json(JsonMapper.shared().writeValueAsBytes(handler.handle()));
        } catch (RejectedException | ConfigException e) {
            throw new ApiStatusException(ApiStatus.bare(409, "Conflict", e.getMessage()));
        } catch (IOException e) {
            throw new ApiStatusException(ApiStatus.unavailable(String.valueOf(e.getMessage())));
        }
    }

    /** A body that lacks a component of the record, or has a null item, is a bad request. */
    public static <T> T body(ApiRequest request, Class<T> type) {
        try {
            T body =
                    READER.readerFor(type)
                            .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                            .readValue(request.body());
            if (body == null) {
                throw new ApiStatusException(
                        ApiStatus.badRequest("the body must be a JSON object"));
            }
            return body;
        } catch (JacksonException e) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("invalid body: " + e.getOriginalMessage()));
        }
    }

    /** Rejects a body, whose options the route would otherwise ignore. */
    public static void requireNoBody(ApiRequest request) {
        if (request.body().length > 0) {
            throw new ApiStatusException(ApiStatus.badRequest("the body must be empty"));
        }
    }
}
