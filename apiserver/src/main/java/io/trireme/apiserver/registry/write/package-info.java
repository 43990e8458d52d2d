/**
 * Create, update, patch and delete, with every step between a request and its transaction: options,
 * admission, field ownership, quotas and preconditions ({@link
 * io.trireme.apiserver.registry.write.Creation}, {@link
 * io.trireme.apiserver.registry.write.Updating}, {@link
 * io.trireme.apiserver.registry.write.Deletion}). The server writes its own objects through the
 * same path ({@link io.trireme.apiserver.registry.write.SystemObjects}), in periodic tasks ({@link
 * io.trireme.common.loop.Work}).
 */
package io.trireme.apiserver.registry.write;
