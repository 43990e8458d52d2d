/**
 * Lists and watches, served from the caches or the store ({@link
 * io.trireme.apiserver.registry.read.Listing}, {@link
 * io.trireme.apiserver.registry.read.Watching}), and response encoding as JSON, Tables or protobuf
 * ({@link io.trireme.apiserver.registry.read.Replies}).
 */
package io.trireme.apiserver.registry.read;
