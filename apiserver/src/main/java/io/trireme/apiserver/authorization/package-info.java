/**
 * The authorizers besides RBAC: the Node authorizer and webhooks, and the configuration file that
 * orders them.
 *
 * <p>They run on the thread of the request and own no thread. {@link
 * io.trireme.apiserver.rbac.Authorizer} asks them in order. The registry supplies the Node
 * authorizer's graph.
 */
package io.trireme.apiserver.authorization;
