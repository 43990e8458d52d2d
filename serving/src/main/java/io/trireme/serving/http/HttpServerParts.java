package io.trireme.serving.http;

import io.trireme.apiserver.http.HttpServerConfig;

/** What all connections of a server share. */
record HttpServerParts(
        HttpServerConfig.Limits limits,
        RequestHandler handler,
        ReplySender sender,
        FailureReplies failures,
        BodyBudget bodyBudget,
        Exchanges exchanges) {}
