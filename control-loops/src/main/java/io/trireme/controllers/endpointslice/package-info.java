/**
 * The EndpointSlice controller: lists the pods of each Service with a selector in slices, for each
 * of its address families. {@link ServiceEndpoints} computes the endpoints, {@link SlicePacking}
 * distributes them so that a change touches few slices, and {@link TrafficHints} and {@link
 * ZoneHints} add routing hints. {@link EndpointSlicePlan} combines these. All are pure. The garbage
 * collector deletes the slices of a deleted Service.
 */
package io.trireme.controllers.endpointslice;
