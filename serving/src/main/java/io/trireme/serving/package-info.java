/**
 * Parts that every Trireme server needs: plain text replies, dates, health checks and
 * authentication by client certificate.
 *
 * <p>The request and reply types are part of this module, but have names in {@code
 * io.trireme.apiserver} (docs/decisions/development.md).
 */
package io.trireme.serving;
