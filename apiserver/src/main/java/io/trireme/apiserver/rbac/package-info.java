/**
 * The chain of authorizers, and RBAC: an index of roles and bindings, and the decisions made on it.
 *
 * <p>Only {@link io.trireme.apiserver.rbac.RbacIndex} reads stored roles, through an {@code
 * ObjectReader}. A changed role or binding is indexed before the next decision. The request chain
 * uses it to authorize requests, and the registry uses it to prevent privilege escalation.
 */
package io.trireme.apiserver.rbac;
