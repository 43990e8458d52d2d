/**
 * The request path before the registry, one class per step: request info, authentication, audit,
 * impersonation, flow control, authorization, then the handler.
 *
 * <p>{@link io.trireme.apiserver.chain.RequestChain} shows the order. Steps run on the request's
 * virtual thread.
 */
package io.trireme.apiserver.chain;
