/**
 * The core kinds other than pods, storage and networking: Namespaces, Nodes, ConfigMaps, Secrets,
 * Events, ResourceQuotas and LimitRanges. Leases and PriorityClasses are here too, because they are
 * small.
 */
package io.trireme.api.kinds.core;
