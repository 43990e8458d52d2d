/**
 * Tests of stock clients against three real server processes. kubectl, fabric8 and the official
 * Java client use JSON and protobuf as they would with Kubernetes, and the tests check what the
 * clients report.
 *
 * <p>All classes share one cluster ({@link io.trireme.chaostests.cluster.SharedCluster}) with each
 * other and with the tests that kill its servers. Each test has its own namespace. Only {@code
 * KubectlNodeIT}, which drains a node, needs the cluster to itself.
 */
package io.trireme.chaostests.clients;
