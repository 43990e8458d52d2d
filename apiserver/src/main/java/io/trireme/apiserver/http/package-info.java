/**
 * Replies that hold one object, and failures as {@code Status} objects. The server that sends them
 * is {@code io.trireme.serving.http}.
 */
package io.trireme.apiserver.http;
