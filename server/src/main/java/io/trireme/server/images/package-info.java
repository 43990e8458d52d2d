/**
 * The control plane's decision on which node may fetch which image from which others. It reads the
 * server's caches on the request's thread, and stores nothing.
 */
package io.trireme.server.images;
