/**
 * The EndpointSlice mirroring controller: copies the user-managed Endpoints of a Service without a
 * selector into slices, which service proxies read. {@link MirrorPlan} is pure. Endpoints with the
 * label {@code endpointslice.kubernetes.io/skip-mirror: "true"} are not mirrored.
 */
package io.trireme.controllers.endpointslicemirroring;
