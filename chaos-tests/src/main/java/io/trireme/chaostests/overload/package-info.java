/**
 * Clients and inputs that overload a cluster, shared by the overload scenario and the overload
 * benchmark. Each client is a virtual thread. Requests go to the cluster's loopback addresses only.
 */
package io.trireme.chaostests.overload;
