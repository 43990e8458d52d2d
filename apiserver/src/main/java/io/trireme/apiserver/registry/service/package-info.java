/**
 * Cluster IPs and node ports of Services: their ranges, their allocation in the transaction that
 * writes the Service ({@link io.trireme.apiserver.registry.service.ServiceAllocation}), and the
 * repair of allocations that were changed from outside.
 */
package io.trireme.apiserver.registry.service;
