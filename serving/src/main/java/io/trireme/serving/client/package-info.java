/**
 * The client side of TLS and HTTP/1.1 for calls to other people's servers: webhooks, aggregated
 * APIs, issuers and probed containers. Those servers are tested against Go's client, so these
 * classes accept what it accepts. They own no thread.
 */
package io.trireme.serving.client;
