/**
 * An {@code ApiTransport} into the API server of the same process: the same authorization,
 * admission and validation as on the wire, without sockets, TLS and authentication
 * (docs/decisions/api-server.md).
 */
package io.trireme.config.loopback;
