/**
 * The HTTP transport, built on the JDK's HTTP client. Calls run on the caller's thread. The JDK's
 * client adds one selector thread, and virtual threads for its callbacks unless the transport is
 * {@link io.trireme.client.http.HttpTransport#oneOfMany one of many}.
 */
package io.trireme.client.http;
