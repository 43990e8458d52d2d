/**
 * Replies that every Trireme server needs: plain text, dates and health checks.
 *
 * <p>The request and reply types are part of this module, but have names in {@code
 * io.trireme.apiserver} (decision 0028).
 */
package io.trireme.serving;
