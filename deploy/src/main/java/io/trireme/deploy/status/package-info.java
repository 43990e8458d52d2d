/**
 * Cluster status: leaders, readiness and replication lag. Each server reports its own state at
 * {@code /trireme/v1/status}, with or without a quorum. {@link
 * io.trireme.deploy.status.StatusReader} queries all servers, and the command prints one table. The
 * documents and the table are pure.
 */
package io.trireme.deploy.status;
