/**
 * The HTTP server: TLS, HTTP/1.1, HTTP/2 and WebSockets on Netty.
 *
 * <p>Event loop threads move bytes and never block. Each request runs on a virtual thread of its
 * own; the requests of an HTTP/1.1 connection run sequentially, and HTTP/2 streams run
 * concurrently. A reply's thread waits while its client reads slowly, so a client can make the
 * server hold only a bounded number of bytes. A reply that waits for events can let its event loop
 * write them ({@code Relay}, {@code FanOut}). This package knows nothing of users, roles or
 * resources.
 */
package io.trireme.serving.http;
