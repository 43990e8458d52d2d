/**
 * The chain of authorizers, and RBAC: an immutable snapshot of roles and bindings, and the
 * decisions made on it.
 *
 * <p>Pure except for {@link io.trireme.apiserver.rbac.RbacIndex}, which reads stored roles through
 * an {@code ObjectReader}. After a role or binding changes, the snapshot is rebuilt before the next
 * decision. The request chain uses it to authorize requests, and the registry uses it to prevent
 * privilege escalation.
 */
package io.trireme.apiserver.rbac;
