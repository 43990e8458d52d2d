/**
 * Outgoing requests to kubelets, proxied pods and services, aggregated API servers and webhooks.
 * They use HTTP/1.1, with or without TLS, and one connection per request.
 *
 * <p>The calling thread blocks on the socket, so it should be virtual. An upload and the client's
 * side of a tunnel each have a virtual thread that exits with the request. Bodies are streamed in
 * pieces of at most 32 KiB, with backpressure through TCP. The API server dials only {@link
 * io.trireme.apiserver.upstream.AllowedDestinations}. Netty's codec parses message heads; nothing
 * else from {@code io.netty} is used. Callers translate failures for their clients.
 */
package io.trireme.apiserver.upstream;
